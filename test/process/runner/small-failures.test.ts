/**
 * Tests real masters with an input that kills them, and with a host on which the command's program
 * is missing.
 */
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { flockstep, makeFixture, reportIn, waitUntil } from '../cli-helpers.ts';
import { command } from '../../support/command.ts';

describe('failures limited to one input or host', { concurrency: 2 }, () => {
  test('an input that repeatedly kills the only master fails, and the other inputs succeed', async (context) => {
    const fixture = makeFixture(context, 4);
    const marks = join(fixture.path, 'deaths');
    writeFileSync(join(fixture.input, '1.txt'), 'deadly\n');
    // On the deadly input, the command waits to be killed along with its master, simulating an
    // out-of-memory kill.
    const script = `if grep -q deadly "$1"; then echo >>"${marks}"; sleep 600; fi; cat "$1"`;
    const words = [
      ...['run', '--input', fixture.input, '--output', fixture.output, '--json', '--workers', '2'],
      ...['--member-ttl', '10', '--max-attempts', '2', '--', 'sh', '-c', script, 'sh', '{}'],
    ];
    const deaths = (): number => (existsSync(marks) ? readFileSync(marks, 'utf8').length : 0);
    for (const count of [1, 2, 3, 4]) {
      const { child, ended } = flockstep(context, words);
      await waitUntil(() => deaths() === count || child.exitCode !== null, 'the deadly input');
      child.kill('SIGKILL');
      assert.equal((await ended).status, null);
    }
    const last = await command(words);
    assert.equal(last.status, 1, last.stderr);
    const report = reportIn(last);
    assert.deepEqual([report.published, report.failed], [3, 1]);
    const [failed] = report.failedItems;
    assert.equal(failed?.reason, 'its master died 2 times');
    assert.equal(deaths(), 4);
    const path = join(fixture.output, 'failures', failed.item.slice(0, 2), `${failed.item}.json`);
    const record = JSON.parse(readFileSync(path, 'utf8')) as Record<string, unknown>;
    assert.deepEqual(
      [record['reason'], record['exitStatus'], record['signal']],
      ['its master died 2 times', null, null],
    );
  });

  test('if one of three masters lacks the program, that master warns and no item fails', async (context) => {
    const fixture = makeFixture(context, 40);
    const programs = join(fixture.path, 'programs');
    mkdirSync(programs);
    writeFileSync(
      join(programs, 'tool-of-one-host'),
      `#!/bin/sh\nexec "${fixture.patient}" "$1"\n`,
      {
        mode: 0o755,
      },
    );
    const PATH = process.env['PATH'] ?? '';
    const masters = [0, 1, 2].map((rank) =>
      flockstep(
        context,
        [
          ...['master', '--create', '--size', '3', '--rank', `${rank}`, '--workers', '2', '--json'],
          ...['--input', fixture.input, '--output', fixture.output, '--max-attempts', '2'],
          ...['--', 'sh', '-c', 'tool-of-one-host "$1"', 'sh', '{}'],
        ],
        { environment: { PATH: rank === 1 ? PATH : `${programs}:${PATH}` } },
      ),
    );
    await waitUntil(
      () => masters[1]?.words().includes('all failed immediately') === true,
      'its notice',
    );
    fixture.allow();
    const ended = await Promise.all(masters.map((master) => master.ended));
    for (const { status, stderr } of ended) assert.equal(status, 0, stderr);
    const [root, lacking] = ended;
    assert.ok(root !== undefined && lacking !== undefined);
    assert.equal(reportIn(root).published, 40);
    assert.match(
      lacking.stderr,
      /the last \d+ commands on .+ all failed immediately \(exit status 127: .*not found\)/,
    );
  });
});
