/**
 * Tests that commands issue their file requests concurrently on a simulated file server, and that
 * data read ahead is never stale. Cost is measured in rounds: batches of requests that share one
 * round trip.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Shell } from '../pipeline-helpers.ts';

const PRELOAD = new URL('../../support/serial-waits.js', import.meta.url).href;
const ITEMS = 400;

const onServer = (threads: number): string =>
  `ulimit -n 256; export UV_THREADPOOL_SIZE=${threads}; node=$1; shift; exec "$node" --import='${PRELOAD}' "$@"`;

const waitsOf = (shell: Shell): Record<'rounds' | 'widest', number> =>
  JSON.parse(shell.lines('waits').join('')) as ReturnType<typeof waitsOf>;

const numbers = (length: number): string[] => Array.from({ length }, (_, index) => `${index + 1}`);

const linesOf = (text: string): string[] => text.split('\n').slice(0, -1).toSorted();

test('on a file server, flockstep commands overlap their file operations and use at most 256 descriptors', async (context) => {
  const shell = new Shell(context);
  for (const name of numbers(ITEMS)) shell.write(`in/${name}`, `{"n":${name}}\n`);
  await shell.expect(0, 'run --workers 4 --shards 8 --input in --output job', 'tee {out}/f <{}');
  /**
   * Asserts that the command takes fewer than `roundsMax` rounds, and returns its standard output.
   */
  const expectOverlap = async (
    roundsMax: number,
    ...words: Parameters<Shell['start']>
  ): Promise<string> => {
    shell.before = onServer(64);
    const { stdout } = await shell.expect(0, ...words);
    shell.before = undefined;
    const { rounds } = waitsOf(shell);
    context.diagnostic(`${words[0]}: ${rounds} rounds`);
    assert.ok(rounds > 0 && rounds < roundsMax, `${words[0]}: ${rounds} rounds`);
    return stdout;
  };

  for (const line of [
    'results job --columns input,n',
    'results job --columns input,out',
    'results job --print',
    'verify job --contents',
  ])
    assert.equal(await expectOverlap(ITEMS, line), (await shell.expect(0, line)).stdout);
  // A first export makes over ten requests for each item.
  await expectOverlap(2 * ITEMS, 'results job --export copy');
  for (const line of ['status job', 'gc job', 'results job --export copy'])
    await expectOverlap(ITEMS, line);
  assert.deepEqual(shell.lines(`copy/${ITEMS}/f`), [`{"n":${ITEMS}}`]);

  // A step also makes over ten requests per item, and a run's startup and shutdown take several
  // hundred rounds.
  const stepRoundsMax = 4 * ITEMS;
  await expectOverlap(
    stepRoundsMax,
    'run --shards 1 --from job --gather --output gathered',
    'cp -r {}/. {out}',
  );
  const unpacked = await expectOverlap(
    stepRoundsMax,
    'run --shards 1 --print --from gathered --output unpacked',
    'cat {}/*/f',
  );
  assert.deepEqual(
    linesOf(unpacked),
    numbers(ITEMS)
      .map((name) => `{"n":${name}}`)
      .toSorted(),
  );

  await shell.expect(
    0,
    'run --rerun all --workers 4 --input in --output job',
    'echo new >{out}/f; : {}',
  );
  shell.write('copy/1/f', '{"n":0}\n');
  await expectOverlap(3 * ITEMS, 'results job --export copy');
  assert.deepEqual(
    [shell.lines('copy/1/f'), shell.lines('copy/1/f.yours')],
    [['new'], ['{"n":0}']],
  );

  shell.before = onServer(4);
  await shell.expect(0, 'verify job --contents');
  assert.equal(waitsOf(shell).widest, 2, 'half of a default pool stays free');
});

test('results and status are correct while a job runs, and while gc removes replaced results', async (context) => {
  const shell = new Shell(context);
  const names = numbers(30);
  const doneCount = async (): Promise<number> =>
    (JSON.parse((await shell.expect(0, 'status job --json')).stdout) as { items: { done: number } })
      .items.done;
  const listed = async (): Promise<string[]> =>
    linesOf((await shell.expect(0, 'results job --columns input,n')).stdout);
  const rows = names.map((name) => `${name}\t${name}`);
  const line = 'run --workers 1 --shards 4 --output job';
  const script = `echo {} >>ran; until [ {} -lt 30 ] || ls | grep -q last; do sleep 0.05; done
    ls | grep -q last || sleep 0.1; echo $$ >{out}/f; echo '{"n":'{}'}'`;

  const run = shell.start(line, script, ':::', ...names);
  await shell.untilLines('ran', 1);
  shell.before = onServer(64);
  for (let seen: string[] = []; seen.length < names.length - 1;) {
    const done = await doneCount();
    const now = await listed();
    assert.ok(done <= now.length && now.length <= shell.lines('ran').length);
    assert.deepEqual(
      now.filter((row) => !rows.includes(row)),
      [],
      'wrong rows',
    );
    assert.deepEqual(
      seen.filter((row) => !now.includes(row)),
      [],
      'rows that have disappeared',
    );
    seen = now;
  }
  shell.write('last');
  assert.equal((await run.ended).status, 0);

  shell.before = undefined;
  await shell.expect(0, `${line} --rerun all`, script, ':::', ...names);
  const gc = { isRunning: true };
  const ended = shell
    .start('gc job --replaced --yes --json')
    .ended.finally(() => (gc.isRunning = false));
  shell.before = onServer(64);
  while (gc.isRunning)
    assert.deepEqual(await Promise.all([doneCount(), listed()]), [names.length, rows.toSorted()]);
  assert.ok((JSON.parse((await ended).stdout) as { removed: number }).removed >= 2 * names.length);
  assert.deepEqual(await listed(), rows.toSorted());
});
