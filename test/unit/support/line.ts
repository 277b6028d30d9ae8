/**
 * Runs a command on items without creating a job, and applies the change detection rules to see
 * what a later run would find.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import type { TestContext } from 'node:test';
import type { ComparedPath, MadePath } from '../../../src/base/records/items/item.ts';
import { notComparedTexts } from '../../../src/runner/changes/rules/path-classes.ts';
import { commandExpander } from '../../../src/runner/template/expansion.ts';
import { fileWordsOf } from '../../../src/runner/template/file-words.ts';
import type { CommandSource } from '../../../src/runner/template/template.ts';
import { DeclaredOutputs } from '../../../src/host/inputs/paths/declared-outputs.ts';
import { realDependencies } from '../../../src/host/inputs/paths/dependencies.ts';
import { checkDeclaredPath } from '../../../src/host/inputs/paths/made-paths.ts';
import { PathComparison } from '../../../src/host/inputs/paths/path-comparison.ts';
import { programFiles } from '../../../src/host/workers/command/programs.ts';
import { PathRule } from '../../../src/runner/changes/rules/path-rule.ts';
import { JobPaths } from '../../../src/runner/changes/rules/job-paths.ts';
import { layout } from '../../../src/base/records/layout.ts';
import { outputChanges } from '../../../src/host/inputs/paths/output-changes.ts';
import { OutputRecords } from '../../../src/host/inputs/paths/output-records.ts';
import { describeChangedOutput } from '../../../src/runner/changes/path-notices.ts';
import { findPaths } from '../../../src/host/inputs/paths/found-paths.ts';
import { put } from './inputs.ts';
import { temporaryDirectory } from '../../support/fs.ts';

/** Makes a temporary directory the working directory until the test ends. */
export const enterNewDirectory = (context: TestContext): string => {
  const before = process.cwd();
  context.after(() => process.chdir(before));
  process.chdir(temporaryDirectory(context));
  return process.cwd();
};

/** The records of a job whose coordination directory is `.flockstep`, as one master writes them. */
export const recordsOf = (epoch: string): OutputRecords => {
  mkdirSync(`.flockstep/${layout.state(epoch)}`, { recursive: true });
  return new OutputRecords(resolve('.flockstep'), epoch);
};

/** Waits until a new write would get a later timestamp than the previous one. */
export const awaitTick = (): void => {
  const touch = (): bigint => {
    put('.', { '.flockstep/tick': 'now' });
    return statSync('.flockstep/tick', { bigint: true }).mtimeNs;
  };
  for (const before = touch(); touch() === before;) continue;
};

const MARKS = { logs: '.flockstep/logs', run: '.flockstep/view' };

/** Creates an item whose values are the space-separated words of `name`. */
export const itemOf = (name: string) => ({
  id: '',
  out: null,
  path: name,
  parameters: name.split(' ').map((value, at) => ({ name: `${at + 1}`, value })),
});

/** Evaluates whether a successful attempt that recorded `paths` is outdated. */
export const verdictOn = (
  job: JobPaths,
  paths: readonly ComparedPath[],
  differing: readonly ComparedPath[],
) => {
  const same = paths.filter((path) => !differing.includes(path));
  const attempt = {
    token: 1,
    revision: 0,
    isDone: true,
    isSelected: true,
    edited: [],
    missing: [],
  };
  return job.evaluateAttempt({ ...attempt, differing, same });
};

interface Attempt {
  readonly paths: readonly ComparedPath[];
  readonly made: readonly MadePath[];
}

interface Findings {
  /** The items that are outdated or lost. */
  readonly toRun: string[];
  readonly doubted: string[];
  readonly findNotCompared: () => Promise<string[]>;
}

export class Line {
  private readonly source: CommandSource;
  private readonly last = new Map<string, Attempt>();
  private readonly replaced: Attempt[] = [];

  constructor(source: CommandSource) {
    this.source = source;
    awaitTick();
  }

  async run(names: readonly string[], { cleans = false } = {}): Promise<void> {
    const port = this.openPort();
    const outputs = new DeclaredOutputs(this.source, cleans ? { paths: [] } : null);
    for (const name of names) {
      const item = itemOf(name);
      const prepared = await outputs.prepare(item, recordsOf('job'));
      assert.ok(prepared && 'findMade' in prepared, JSON.stringify(prepared));
      await port.look();
      await port.beginCommand();
      const files = await port.beginFiles(item as never);
      const expansion = commandExpander(this.source)(item);
      assert.ok('argv' in expansion);
      const [program = '', ...words] = expansion.argv;
      execFileSync(program, words);
      files?.end();
      await prepared.recordEnd?.();
      put('.', { [`${MARKS.logs}/master.ndjson`]: 'ended' });
      await port.look();
      const found = await prepared.findMade(false);
      assert.ok('made' in found, JSON.stringify(found));
      const earlier = this.last.get(name);
      if (earlier !== undefined) this.replaced.push(earlier);
      this.last.set(name, { paths: (await files?.paths(false)) ?? [], made: found.made });
    }
    awaitTick();
  }

  async judge(): Promise<Findings> {
    const [rule, { differing }] = [new PathRule(), new PathComparison()];
    const attempts = [];
    for (const [name, attempt] of this.last)
      attempts.push({ name, ...attempt, others: await differing(attempt.paths) });
    for (const { paths } of this.replaced) rule.noteWrites(paths, null);
    for (const { paths, others } of attempts) rule.noteWrites(paths, others);
    for (const { name, paths } of attempts) rule.noteReads(name, paths, true);
    const job = new JobPaths(rule);
    const toRun: string[] = [];
    const doubted: string[] = [];
    for (const { name, paths, others, made } of attempts) {
      const verdict = verdictOn(job, paths, others);
      const faults = await Promise.all(made.map((path) => checkDeclaredPath(path)));
      if (verdict.edited.length > 0 || faults.some((fault) => fault !== null)) toRun.push(name);
      if (verdict.doubted.length > 0) doubted.push(name);
    }
    return { toRun, doubted, findNotCompared: () => this.notCompared(job) };
  }

  private async notCompared(job: JobPaths): Promise<string[]> {
    const items = [...this.last.keys()].map((name) => ({ ...itemOf(name), name }));
    awaitTick();
    put('.', { [MARKS.run]: 'begun' });
    const place = { environment: { ...process.env }, here: process.cwd() };
    const wordsOf = fileWordsOf(this.source, place, (name) => existsSync(name));
    const found = await findPaths(items, wordsOf, await programFiles(this.source.command));
    const targets = this.openPort().findTargets?.(items) ?? [];
    const changed = await describeChangedOutput(targets, outputChanges(MARKS), true);
    return [...notComparedTexts(job.classify(found)), changed ?? []].flat();
  }

  private openPort(): ReturnType<typeof realDependencies> {
    const { source } = this;
    return realDependencies(() => programFiles(source.command), {
      fileWords: (namesFile) =>
        fileWordsOf(source, { environment: {}, here: process.cwd() }, namesFile),
    });
  }
}
