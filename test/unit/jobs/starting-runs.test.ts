/** The rule by which a step finds the upstream runs that its script has started before it. */
import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { test } from 'node:test';
import { jobNamedBy, type Sighting } from '../../../src/host/process/earlier-processes.ts';
import { watchProcess } from '../../../src/jobs/pipelines/starting-runs.ts';

interface Story {
  /** The age of the process when the step first looks. */
  readonly fromMs?: number;
  /** The age at which a command line first names `job`. */
  readonly namesAtMs?: number;
  readonly job?: string;
  readonly exitsAtMs?: number;
  readonly isOpaque?: boolean;
}

/** Resolves to the jobs that a step after `a` awaits, and the age at which it stops watching. */
const watch = async (story: Story): Promise<string> => {
  const { namesAtMs = Infinity, job = 'a', exitsAtMs = Infinity, isOpaque = true } = story;
  let ageMs = story.fromMs ?? 0;
  const look = (): Sighting | null => {
    const runs = ageMs < namesAtMs ? [] : [{ pid: 2, startTicks: 0, dir: job }];
    return ageMs < exitsAtMs ? { ageMs, runs, isOpaque } : null;
  };
  const runs = await watchProcess(look, new Set(['a']), async () => void (ageMs += 100));
  return [...runs.map(({ dir }) => dir), ageMs].join(' ');
};

for (const [name, story, expected] of [
  ['a run or its wrapper is awaited', { namesAtMs: 0, isOpaque: false }, 'a 0'],
  ['a wrapper is awaited at any age', { fromMs: 90_000, namesAtMs: 0, isOpaque: false }, 'a 90000'],
  ['a new script is watched until it starts the run', { namesAtMs: 700 }, 'a 700'],
  ['a script is watched until it is 2 s old', { fromMs: 1500, namesAtMs: 2100 }, '2000'],
  ['an old script is not watched', { fromMs: 5000 }, '5000'],
  ['a script is watched until it exits', { exitsAtMs: 300 }, '300'],
  ['a script that runs another job is still watched', { namesAtMs: 0, job: 'z' }, '2000'],
  ['a run of another job is not watched', { namesAtMs: 0, job: 'z', isOpaque: false }, '0'],
] satisfies [string, Story, string][])
  test(name, async () => assert.equal(await watch(story), expected));

test('a command line names its job even if it is invalid', () => {
  for (const [line, dir] of Object.entries({
    'run --output a --no-such-option': 'a/.flockstep',
    'run --output z --output=a=1 -- tool --output z --dry-run': 'a=1/.flockstep',
    'run --dir /shared/a --output z': '/shared/a',
    'run --output': 'flockstep-out/.flockstep',
  }))
    assert.equal(jobNamedBy(line.split(' '), process.pid), resolve(dir), line);
  assert.equal(jobNamedBy('run --dry-run --output a'.split(' '), process.pid), null);
});
