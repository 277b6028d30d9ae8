/**
 * One client runs a job, while the other uses every command that reads or controls it. The second
 * client reads each file before it changes, so that its caches are stale. The job's commands wait
 * for files that the test creates, so the order of events does not depend on timing.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { imitateSlurm } from '../process/imitated-slurm.ts';
import { repository } from './jobs.ts';
import { waitFor, type Client, type Rig, type Running } from './rig.ts';

const CLI = join(repository, 'dist/src/cli/main.js');
const TIMEOUT_MS = 180_000;

/** This command prints repeatedly until the test creates its `.go` file. */
const ITEM = `touch "$LOCAL/$1.begun"
until [ -e "$LOCAL/$1.go" ]; do cat "$LOCAL/word"; sleep 0.5; done
echo "file of $1" >"$2/made"; echo "end of $1"`;
const RUN =
  'flockstep run --output out --workers 4 -- sh "$LOCAL/item" {} {out} ::: first talker doomed last';

/**
 * Runs `why`, but tolerates status 1 for a slow file system, which a busy machine can legitimately
 * cause.
 */
const WHY = `said=$(flockstep why out); status=$?; echo "$said"
  case $said in *'The file system is slow'*) ;; *) exit $status ;; esac`;

/** A shell on a client, in the shared directory. $LOCAL is a directory that the test sees too. */
class User {
  private readonly client: Client;
  private readonly prelude: string;

  constructor(client: Client) {
    this.client = client;
    this.prelude = `flockstep() { '${process.execPath}' '${CLI}' "$@"; }
      export LOCAL='${client.local}'; cd '${client.directory}' || exit`;
  }

  start(line: string): Promise<Running> {
    return this.client.start(['sh', '-c', `${this.prelude}\n${line}`]);
  }

  async expect(line: string, status: number, text = /^/): Promise<void> {
    await expectEnd(line, await this.start(line), status, text);
  }

  write(name: string, text = ''): void {
    writeFileSync(join(this.client.local, name), text);
  }

  /** Waits until a local file has the text. Resolves to the seconds that this took. */
  async sees(name: string, text = ''): Promise<number> {
    const path = join(this.client.local, name);
    const sinceMs = performance.now();
    const hasText = (): boolean => existsSync(path) && readFileSync(path, 'utf8').includes(text);
    await waitFor(hasText, `"${text}" in ${name} on ${this.client.name}`, TIMEOUT_MS);
    return Math.round((performance.now() - sinceMs) / 100) / 10;
  }
}

const expectEnd = async (
  what: string,
  running: Running,
  expected: number,
  text = /^/,
): Promise<void> => {
  await waitFor(running.isOver, what, TIMEOUT_MS);
  const { status, stdout, stderr } = await running.ended;
  const said = `${what} ended with ${status}:\n${stdout}${stderr}`;
  assert.equal(status, expected, said);
  assert.match(stdout + stderr, text, said);
};

const readRunningJob = async (b: User): Promise<void> => {
  await b.expect('flockstep status out --json', 0, /"state":"running"/);
  await b.expect('flockstep top out', 0, /running/);
  await b.expect(WHY, 0, /4 left|^The file system is slow/);
  await b.expect('flockstep leases list out', 0, /doomed/);
  await b.expect('flockstep results out --all --csv --columns input,status', 1, /first,running/);
};

const steer = async (a: User, b: User): Promise<void> => {
  await b.expect('flockstep pause out', 0);
  await a.expect(WHY, 0, /paused/);
  await b.expect('flockstep add out ::: added', 0);
  await b.expect('flockstep cancel out doomed', 0);
  a.write('added.go');
  await b.expect('flockstep resume out', 0);
  await a.sees('added.begun');
  await b.sees('passed', 'file of added');
  await b.expect('flockstep stop --now out', 0);
};

const readEndedJob = async (b: User): Promise<void> => {
  await b.expect('flockstep wait out', 0);
  await b.expect('flockstep results out --csv --columns input,last', 0, /last,end of last/);
  await b.expect('flockstep logs out doomed', 0, /end of doomed/);
  await b.expect(
    'flockstep results out --export files && cat files/*/made',
    0,
    /(file of \w+\n){5}/,
  );
  await b.expect('flockstep report out -o report.html && test -s report.html', 0);
  await b.expect('flockstep inspect out/.flockstep/registers/*.json', 0);
  await b.expect('flockstep findings out', 2, /explor/);
  await b.expect('flockstep verify out --contents', 0);
  await b.expect('flockstep gc out --replaced --files --yes', 0);
  await b.expect('flockstep results out --columns input,state', 0, /last\sfreed/);
  await b.expect('flockstep verify out', 0);
};

/**
 * Runs the scenario. Returns how many seconds the second client took to see a new line of output
 * and a new result.
 */
export const useFromSecondClient = async ({ clients }: Rig): Promise<Record<string, number>> => {
  const [a, b] = [new User(clients[0]), new User(clients[1])];
  a.write('item', ITEM);
  a.write('word', 'early\n');
  await b.expect('flockstep status out', 69, /does not exist/);
  const run = await a.start(RUN);
  await a.sees('last.begun');
  const step = await b.start(
    `flockstep run --output next --from out -- sh -c 'cat "$1/made" >>"$LOCAL/passed"' sh {}`,
  );
  await readRunningJob(b);

  const follower = await b.start('flockstep logs --follow out talker >"$LOCAL/followed"');
  await b.sees('followed', 'early');
  a.write('word', 'late\n');
  const lineSeconds = await b.sees('followed', 'late');
  // Make client `b` cache the directory `out/files` as missing. This happens in practice when a
  // pipeline step finds a result just before the result's output file is published.
  await b.expect('test -e out/files', 1);
  a.write('first.go');
  const resultSeconds = await b.sees('passed', 'file of first');
  a.write('talker.go');
  await expectEnd('logs --follow', follower, 0);

  const waiter = await b.start('flockstep wait out');
  await steer(a, b);
  for (const [what, running] of Object.entries({ run, waiter, step }))
    await expectEnd(what, running, 75);
  await b.expect('flockstep results out --failed', 0, /doomed/);
  for (const item of ['doomed', 'last']) a.write(`${item}.go`);
  await a.expect(`${RUN.replace(' -- ', ' --retry-failed -- ')} added`, 0);
  await readEndedJob(b);

  const { PATH } = imitateSlurm(clients[1].local);
  const withSlurm = `PATH='${PATH}'; touch submitted queue;`;
  await b.expect(`${withSlurm} ${RUN.replace(' run ', ' submit ')} more`, 0);
  await b.expect(`${withSlurm} flockstep stop out && test -s submitted && test ! -s queue`, 0);
  return { lineSeconds, resultSeconds };
};

/**
 * Returns a script that writes the given version of each file. Old files are renamed, not deleted,
 * so that the second client's handles to them stay valid.
 */
const filesOf = (version: string): string => `put() { [ ! -e $1 ] || mv $1 $1~; echo "$2" >$1; }
  put bin/tool.sh 'echo script-${version} $(cat "$@")'
  for file in reads/a raw/b ref/genome; do put $file ${version}; done
  put sheets/all.csv "$(printf 'sample,tag\\na,a-${version}\\nb,b-${version}')"`;

/**
 * One client replaces the files that a command line refers to, and the other immediately runs that
 * command line.
 */
export const runAfterReplacement = async ({ clients }: Rig): Promise<void> => {
  const [a, b] = [new User(clients[0]), new User(clients[1])];
  await a.expect('mkdir bin reads raw ref sheets && ln -s ../raw/b reads/b', 0);
  const line = `flockstep run --quiet --print --keep-order --rerun changed --table sheets/all.csv \\
    --with ref=ref/genome -- sh -c 'echo {tag} $(sh bin/tool.sh reads/{sample} {ref})'`;
  for (const version of ['old', 'new']) {
    await a.expect(filesOf(version), 0);
    const rows = ['a', 'b'].map(
      (tag) => `${tag}-${version} script-${version} ${version} ${version}`,
    );
    await b.expect(line, 0, new RegExp(`^${rows.join('\n')}\n`));
  }
};
