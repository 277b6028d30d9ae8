/**
 * Replays the transcripts in docs/transcripts, and compares their output. To rewrite the output:
 *
 *   npm test -- --update-golden transcripts
 *
 * The files in support/transcripts list the commands and topics.
 */
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { simulate } from '../../src/testing/sim/index.ts';
import { masterCommands } from '../support/transcripts/masters.ts';
import { lockCommands } from '../support/transcripts/path-lock.ts';
import { Session } from '../support/transcripts/session.ts';
import { projectRoot } from '../tidy/files.ts';

const DIRECTORY = join(projectRoot, 'docs/transcripts');
const ADVICE = 'The output has changed. To accept it: npm test -- --update-golden transcripts';
const LINES_MAX = 99;
/** A constant latency keeps the order of events independent of the seed. */
const WORLD = { seed: 1, clients: 3, faults: { latencyMs: { min: 1, max: 1 } } };

const isUpdate = process.env['FLOCKSTEP_TEST_UPDATE_GOLDEN'] === '1';
const design = readFileSync(join(projectRoot, 'docs/design.md'), 'utf8');

/** The lines that only one of the texts has. */
const differences = (stored: string, actual: string): string => {
  const [before = [], after = []] = [stored, actual].map((text) => text.split('\n'));
  return [
    ...before.filter((line) => !after.includes(line)).map((line) => `- ${line}`),
    ...after.filter((line) => !before.includes(line)).map((line) => `+ ${line}`),
  ].join('\n');
};

for (const name of readdirSync(DIRECTORY))
  test(`the protocol behaves as docs/transcripts/${name} shows`, async (context) => {
    const path = join(DIRECTORY, name);
    const stored = readFileSync(path, 'utf8');
    const actual = await simulate(WORLD, (world) => {
      const session = new Session(world);
      const commands = { ...masterCommands(session, context), ...lockCommands(session, context) };
      return session.execute(stored, commands);
    });
    if (isUpdate) writeFileSync(path, actual);
    else assert.ok(actual === stored, `${ADVICE}\n${differences(stored, actual)}`);
    assert.ok(actual.trimEnd().split('\n').length <= LINES_MAX, 'the transcript is too long');
    assert.ok(design.includes(`(transcripts/${name})`), 'design.md links to the transcript');
  });
