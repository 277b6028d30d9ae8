/**
 * Generates every kind of machine-readable output, from both archived and new jobs, and collects
 * its fields for fields.test.ts.
 */
import assert from 'node:assert/strict';
import { execFile, execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { promisify } from 'node:util';
import { openJob, readResults } from 'flockstep';
import { startAgents } from '../process/agent-helpers.ts';
import { askUntil, begun, flockstep, makeFixture, waitUntil } from '../process/cli-helpers.ts';
import { imitateSlurm } from '../process/imitated-slurm.ts';
import { command as runCommand } from '../support/command.ts';
import { addValue, type Fields } from './fields.ts';
import { filesBelow, folder, unpack } from './support.ts';

const COLUMNS =
  'input,#,status,exit,signal,duration,attempts,host,worker,start,last,reason,out,item,path';

const COMMAND =
  'case $1 in ok) echo out; echo >"$2/file";; exit) echo err >&2; exit 3;; *) kill -SEGV $$;; esac';

/** Runs a flockstep command line, split at spaces, and returns its standard output. */
type Print = (line: string, ...more: string[]) => Promise<string>;

const printerIn =
  (cwd: string, environment = {}): Print =>
  async (line, ...more) => {
    const { stdout, stderr } = await runCommand([...line.split(' '), ...more], {
      cwd,
      environment,
    });
    assert.notEqual(stdout, '', `${line}: ${stderr}`);
    return stdout;
  };

const addLines = (fields: Fields, path: string, text: string): void => {
  for (const line of text.trim().split('\n')) addValue(fields, path, JSON.parse(line));
};

/** Adds the columns in a table's header line as string fields. */
const addHeading = (fields: Fields, path: string, text: string, separator: string): void => {
  for (const name of text.split(/\r?\n/)[0]?.split(separator) ?? [])
    addValue(fields, `${path}.${name}`, '');
};

/** A job with a success, a failure and a crash. */
const addNewJob = async (context: TestContext, fields: Fields): Promise<void> => {
  const { path } = makeFixture(context, 0);
  const print = printerIn(path);
  writeFileSync(join(path, 'runs.csv'), 'end,size\nok,1\nexit,2\ncrash,3\n');
  const run = 'run --table runs.csv --output out --max-attempts 1 --joblog joblog --json -- sh -c';
  addValue(fields, 'run', JSON.parse(await print(run, COMMAND, 'sh', '{end}', '{out}')));
  addHeading(fields, 'joblog', readFileSync(join(path, 'joblog'), 'utf8'), '\t');
  addHeading(fields, 'results-csv', await print('results out --csv'), ',');
  addLines(fields, 'results-jsonl', await print('results out --jsonl'));
  addLines(fields, 'results-columns', await print(`results out --jsonl --columns ${COLUMNS}`));
  addLines(fields, 'logs', await print('logs --output out --failed --json'));
  addValue(fields, 'why', JSON.parse(await print('why out --json')));
  for await (const result of readResults({ output: join(path, 'out') }))
    addValue(fields, 'readResults', result);
  for (const part of ['results', 'failures'])
    for (const file of filesBelow(join(path, 'out', part)).filter((name) => name.endsWith('.json')))
      addValue(fields, `${part}-file`, JSON.parse(readFileSync(file, 'utf8')));
};

const READERS = [
  'status out',
  'leases list out/.flockstep',
  'verify out/.flockstep --output out',
  'inspect out/.flockstep/views/1.json',
  'gc --output out --member-ttl 2',
  'qualify --dir proof --create --size 1',
  'doctor .',
  'explain',
];

/** Uses an archived job that was killed, because it has masters, leases and a failure to report. */
const addStoredJob = async (context: TestContext, fields: Fields): Promise<void> => {
  const { path } = makeFixture(context, 0);
  execFileSync('tar', ['xzf', join(folder, 'state-e16a3be.tgz'), '-C', path]);
  const print = printerIn(join(path, 'killed'));
  for (const line of READERS)
    addValue(fields, line.split(' ')[0] ?? '', JSON.parse(await print(line, '--json')));
};

/** Runs each command line with --json, and adds its fields under the path `command(state)`. */
const addReports = async (
  fields: Fields,
  print: Print,
  state: string,
  lines: readonly string[],
): Promise<void> => {
  for (const line of lines) {
    const [command = '', ...words] = line.split(' ');
    addValue(fields, `${command}(${state})`, JSON.parse(await print(command, '--json', ...words)));
  }
};

/** A campaign, and a paused job without a master. */
const addFormat4Jobs = async (context: TestContext, fields: Fields): Promise<void> => {
  const { path } = makeFixture(context, 0);
  execFileSync('tar', ['xzf', join(folder, 'state-7f1ba5e.tgz'), '-C', path]);
  const ofCampaign = printerIn(join(path, 'campaign'));
  await addReports(fields, ofCampaign, 'campaign', [
    'explore --input in --output out --member-ttl 10 -- ../steps.sh {} {out}',
    'status out',
  ]);
  addLines(fields, 'findings-jsonl', await ofCampaign('results out --findings --jsonl'));
  addHeading(fields, 'findings-csv', await ofCampaign('results out --findings --csv'), ',');
  await addReports(fields, printerIn(join(path, 'interrupted')), 'stored', [
    ...['pause out', 'status out', 'why out', 'resume out', 'cancel --output out 9.txt'],
    ...['add --output out --input in', 'stop out', 'gc --output out --yes'],
    'gc --output out --retire --unfinished --yes',
  ]);
};

/** A step of a pipeline, the calls of a Python script, and the bugs of a campaign. */
const addFormat5Jobs = async (context: TestContext, fields: Fields): Promise<void> => {
  const { path } = makeFixture(context, 0);
  execFileSync('tar', ['xzf', join(folder, 'state-f8b0a56.tgz'), '-C', path]);
  await addReports(fields, printerIn(join(path, 'campaign')), 'campaign', ['findings out']);
  const ofPipeline = printerIn(join(path, 'pipeline'));
  const step = 'run --from first --gather --output all';
  await addReports(fields, ofPipeline, 'dry', [`${step} --dry-run -- ls`]);
  await addReports(fields, ofPipeline, 'step', [`${step} -- ls`, 'status all']);
  addLines(fields, 'python-jsonl', await printerIn(path)('results python/out --jsonl'));
  const job = await openJob(join(path, 'pipeline/first'));
  for await (const result of job.follow({ wait: false })) addValue(fields, 'follow', result);
};

/** A pipeline with stored command lines, named items, and a step whose files `gc` has freed. */
const addSharedJob = async (context: TestContext, fields: Fields): Promise<void> => {
  const { path } = makeFixture(context, 0);
  execFileSync('tar', ['xzf', join(folder, 'state-eefef21.tgz'), '-C', path, 'shared']);
  const print = printerIn(join(path, 'shared'));
  addLines(fields, 'freed-jsonl', await print('results first --jsonl'));
  await addReports(fields, print, 'shared', [
    ...['status out', 'verify --output out --contents'],
    ...['gc --output out --files', 'gc --output first --replaced'],
  ]);
};

/** The calls of a group's `map`, and a command with --workdir. */
const addMappedJob = async (context: TestContext, fields: Fields): Promise<void> => {
  const print = printerIn(unpack(context, 'state-399451b.tgz', 'group'));
  addLines(fields, 'map-jsonl', await print('results out --dir job --jsonl'));
  await addReports(fields, print, 'workdir', [
    'run --output new --workdir {} --makes {}.txt --dry-run -- ls ::: a',
  ]);
};

/**
 * An item that is done at its time limit, stored `iterate` state, the paths in a command line, and
 * a lost result.
 */
const addLimitsAndRounds = async (context: TestContext, fields: Fields): Promise<void> => {
  const ofRounds = printerIn(unpack(context, 'state-d545acc.tgz', 'rounds'));
  await addReports(fields, ofRounds, 'rounds', ['status job']);
  const cwd = unpack(context, 'state-d545acc.tgz', 'limits');
  const print = printerIn(cwd);
  addLines(fields, 'limits-jsonl', await print('results out --jsonl'));
  const line = '--output new --makes {}.copy --clean -- cp made/0.txt {}.copy ::: a';
  await addReports(fields, print, 'paths', [`run --dry-run ${line}`]);
  await print(`run --json ${line}`);
  rmSync(join(cwd, 'a.copy'));
  await addReports(fields, print, 'lost', ['status new']);
};

/** A job with a live master that responds to requests. */
const addLiveJob = async (context: TestContext, fields: Fields): Promise<void> => {
  const fixture = makeFixture(context, 3);
  const words = [
    'run',
    '--input',
    'in',
    '--output',
    'out',
    '--workers',
    '1',
    '--',
    fixture.patient,
  ];
  const run = flockstep(context, words, { cwd: fixture.path });
  await waitUntil(() => begun(fixture) === 1, 'the first command');
  await addReports(fields, printerIn(fixture.path), 'live', [
    ...['pause out', 'cancel --output out 2.txt', 'add --output out --input in'],
    ...['resume out', 'stop out --now'],
  ]);
  await run.ended;
};

/** A submitted job, while it is queued and after it has run. */
const addSubmittedJob = async (context: TestContext, fields: Fields): Promise<void> => {
  const { path } = makeFixture(context, 1);
  for (const name of ['submitted', 'queue']) writeFileSync(join(path, name), '');
  const env = imitateSlurm(path);
  const print = printerIn(path, env);
  const submit = 'submit --input in --output out -- cat';
  await addReports(fields, print, 'queued', [
    ...[submit, 'status out', 'pause out', 'status out', 'why out', 'resume out'],
    ...['add --output out --input in', 'stop out', submit],
  ]);
  const [waiting = ''] = readFileSync(join(path, 'queue'), 'utf8').split('|');
  await promisify(execFile)('begin', [waiting], { cwd: path, env });
  await addReports(fields, print, 'submitted', ['wait out']);
};

/** Sends one agent every kind of request that does not need a second master. */
const addAgent = async (context: TestContext, fields: Fields): Promise<void> => {
  const [agent] = await startAgents(context, makeFixture(context, 0), 1, ['--json']);
  assert.ok(agent !== undefined);
  await agent.ask({ type: 'publish', name: 'first', content: 'text' });
  await agent.ask({ type: 'exchange', kind: 'barrier', payload: 1 });
  await agent.ask({ type: 'recover' });
  await agent.ask({ type: 'send', to: 0, tag: 1, data: 'text' });
  await agent.ask({ type: 'probe' });
  await agent.ask({ type: 'receive' });
  await agent.ask({ type: 'call', peer: 0, procedure: 'flockstep.vote', arguments: {} });
  await agent.ask({ type: 'send', to: 9, tag: 1, data: 'text' });
  agent.line('no request');
  agent.say({ type: 'claim', count: 1 });
  const item = await agent.next('item');
  agent.say({ type: 'complete', item: item.item, token: item.token, stdout: 'done' });
  const settled = await agent.next('settled');
  agent.say({ type: 'claim', count: 1 });
  assert.equal(await agent.ended, 0, agent.words);
  for (const message of [item, settled, ...agent.reported])
    addValue(fields, `agent(${message.type})`, message);
};

/**
 * Collects each kind of instruction that an agent sends to its program during `iterate`, and the
 * status of a group in the middle of a round.
 */
const addIteratingAgent = async (context: TestContext, fields: Fields): Promise<void> => {
  const fixture = makeFixture(context, 0);
  const [agent] = await startAgents(context, fixture, 1);
  assert.ok(agent !== undefined);
  const report = async (...reports: object[]): Promise<void> => {
    for (const each of reports)
      addValue(fields, 'agent(iterated)', await agent.ask({ type: 'iterate', ...each }));
  };
  const digest = 'a'.repeat(64);
  const program = { first: digest, step: digest, version: digest };
  await report({ program, storeIntervalMs: 0 }, { isLast: false });
  const print = printerIn(fixture.path);
  const status = await askUntil(
    () => print('status coordination --json'),
    (text) => text.includes('"group"') && text.includes('"round"'),
  );
  addValue(fields, 'status(group)', JSON.parse(status));
  await report({ payload: 1 }, { isLast: true });
  await report({ program }, { error: { name: 'Error', message: 'no', code: 'E_OWN' } });
  agent.say({ type: 'leave' });
  await agent.ended;
};

export const OUTPUTS = [
  addNewJob,
  addStoredJob,
  addAgent,
  addFormat4Jobs,
  addFormat5Jobs,
  addSharedJob,
  addMappedJob,
  addLimitsAndRounds,
  addIteratingAgent,
  addLiveJob,
  addSubmittedJob,
];
