// Shows three masters that prove their lock, refuse a replayed message, answer a repeated call from
// a slot, and end when the lock breaks. docs/design.md explains what it shows.
//
//   npm run demo:coordinator
//
// Each figure comes from a master or from its files. The exit status is 1 if a master misbehaves.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Master, until } from './masters.mjs';

const SIZE = 3;
const LAST_PHASE = 'qualification-transcript-commit';
const LOCK_BROKEN = 70;

const PHASES = {
  membership: ({ masters }) => `${masters} masters say which host they are on`,
  prepare: ({ holders }) => `they create ${holders} lock files`,
  open: () => 'each opens all of them',
  held: ({ holders }) => `holders: ${holders}, each with a lock of its own`,
  excluded: ({ contentionChecks }) => `contenders refused: ${contentionChecks}`,
  released: () => 'each holder writes a random value, and releases its lock',
  reacquired: ({ releaseChecks, visibilityChecks }) =>
    `releases seen by the next host: ${releaseChecks}; values read: ${visibilityChecks}`,
  'namespace-identity-closed': ({ identityChecks }) =>
    `${identityChecks} masters still see the same directory`,
  [LAST_PHASE]: () => 'all agree on a digest of these counts',
};

const heading = (text) => console.log(`\n${text}\n`);
const say = (text) => console.log(`   ${text}`);
const short = (text) => text.replaceAll(/([0-9a-f]{8})[0-9a-f]{24,}/g, '$1…');
const expect = (isTrue, otherwise) => {
  if (!isTrue) throw new Error(otherwise);
};

const scratch = mkdtempSync(join(tmpdir(), 'flockstep-demo-'));
const job = join(scratch, 'job');

/** The newer of the two lines of a master's register. */
const readRegister = (path) =>
  until(`a whole line in ${path}`, () => {
    const lines = readFileSync(join(job, path), 'utf8').split('\n', 2);
    try {
      return lines.map((line) => JSON.parse(line)).toSorted((a, b) => b.sequence - a.sequence)[0];
    } catch (error) {
      // The master is writing one of the lines.
      if (error instanceof SyntaxError) return undefined;
      throw error;
    }
  });

const showPhase = (passed) =>
  say(`${passed.phase.padEnd(LAST_PHASE.length)}  ${PHASES[passed.phase](passed)}`);

const showMessage = ({ token, phase, payload }) => {
  say(`    "contribution": { "token": "${short(token)}", "phase": "${phase}",`);
  say(`      "payload": ${short(JSON.stringify(payload))} }`);
};

const renew = (caller) => caller.ask('call', { to: 0, procedure: 'flockstep.renew' });

const showProof = async (masters) => {
  heading('1. Three masters meet, and prove that the lock excludes between their hosts');
  for (const master of masters) {
    const { rank, size, view } = await master.reported({ kind: 'joined' });
    say(`master ${rank} of ${size} is in view ${view} (process ${master.process.pid})`);
  }
  console.log();
  const [root] = masters;
  for (const phase of Object.keys(PHASES))
    showPhase(await root.reported({ kind: 'debug', generation: '0', phase }));
  const { verified, clients, transcript } = await root.reported({ kind: 'qualified' });
  expect(verified, 'generation 0 has not verified the lock');
  console.log();
  say(
    `Generation 0 has verified the lock on ${clients} hosts (${short(transcript)}). Work begins.`,
  );
  for (const master of masters) await master.reported({ kind: 'open' });
};

const showReplay = async ([root, , sender]) => {
  heading('2. A message of an earlier generation is refused');
  const { incarnation } = await sender.reported({ kind: 'open' });
  const path = `.flockstep/registers/${incarnation}.json`;
  await sender.ask('setFaults', { replayedPhase: LAST_PHASE });
  await renew(root);
  const refusal = await root.reported({ kind: 'debug', rank: sender.rank, phase: LAST_PHASE });
  const { schema, epoch, view, rank, contribution, sequence, digest } = await readRegister(path);
  say(`Generation 1 proves the lock again. In its last phase, the demonstration replays the`);
  say(`message that master ${rank} wrote in generation 0, in an envelope that is valid otherwise.`);
  say(`${short(path)} now holds, with some keys left out:\n`);
  say(`  ${short(JSON.stringify({ schema, epoch, view, rank })).replace(/}$/, ',')}`);
  showMessage(contribution);
  say(`    ${short(JSON.stringify({ sequence, digest })).slice(1)}\n`);
  say(`master 0: ${refusal.text}`);
  say(`          (its token is ${short(refusal.token)}, not ${short(refusal.expected)})\n`);
  expect(
    !root.reports.some(({ kind }) => kind === 'renewed'),
    'generation 1 has ended without the message of master 2',
  );
  await sender.ask('setFaults', { replayedPhase: null });
  const { verified, generation, transcript } = await root.reported({ kind: 'renewed' });
  expect(verified, 'generation 1 has not verified the lock');
  say('Then the true message arrives:\n');
  showMessage((await readRegister(path)).contribution);
  console.log();
  say(`Generation ${generation} has verified the lock (${short(transcript)}).`);
};

const showLostReply = async ([, callee, caller]) => {
  heading('3. A reply is lost, and the call still runs only once');
  await callee.ask('loseNextReply');
  const answered = caller.ask('call', { to: callee.rank, procedure: 'tickets.take' });
  // The steps below report their own failure first.
  answered.catch(() => {});
  const { ticket } = await callee.reported({ kind: 'executed' });
  say(
    `master ${caller.rank} calls tickets.take on master ${callee.rank}, which hands out ticket ${ticket}`,
  );
  await caller.ask('setFaults', { losesMail: true });
  say('the demonstration drops all mail between the two, so the reply never arrives');
  await until('the call to be sent again', async () => (await caller.ask('count')).resent > 0);
  // The callee withdraws a reply whose call it no longer sees. Then only the slot has that reply.
  await until('the reply to be withdrawn', async () => (await callee.ask('count')).replies === 0);
  say(
    `master ${caller.rank} gets no answer, and sends the call again under the same slot and number`,
  );
  await callee.ask('setFaults', { losesMail: false });
  await caller.ask('setFaults', { losesMail: false });
  const answer = await answered;
  expect(answer.ok === true, `the call has ended as ${JSON.stringify(answer)}`);
  const { executions, counters } = await callee.ask('count');
  say(`master ${caller.rank} gets ticket ${answer.result.ticket}\n`);
  say(`Replies from the slot's cache: ${counters.replayed}. Runs of the procedure: ${executions}.`);
  expect(executions === 1, 'the procedure has run again');
  expect(counters.replayed > 0, 'the slot has not answered');
};

const showBrokenLock = async (masters) => {
  heading('4. The lock stops excluding, and every master ends');
  for (const master of masters) await master.ask('setFaults', { grantsEveryLock: true });
  say('The demonstration now grants every lock, as a mount without shared locks would.');
  say('Generation 2 begins.\n');
  const [root] = masters;
  await renew(root);
  const passed = () =>
    root.reports.filter(({ kind, generation }) => kind === 'debug' && generation === '2');
  const hasContended = () => passed().some(({ phase }) => phase === 'excluded');
  await until('generation 2', () => hasContended() || !root.process.connected);
  for (const each of passed()) showPhase(each);
  console.log();
  expect(!hasContended(), 'generation 2 has not noticed that the lock is granted twice');
  const outcomes = await Promise.all(masters.map((master) => master.reported({ kind: 'outcome' })));
  // A master that hears of the failure from another puts that one's name before the same text.
  const [{ error }] = outcomes.toSorted((a, b) => a.error.message.length - b.error.message.length);
  say(`${error.code}: ${error.message.replace('): ', '):\n     ')}\n`);
  for (const master of masters) {
    const { metrics } = await master.reported({ kind: 'renewals' });
    const [status] = await master.closed;
    const { generation, attempts, successes, failures } = metrics;
    const counts = `attempts ${attempts}, successes ${successes}, failures ${failures}`;
    say(`master ${master.rank}: exit status ${status}, generation ${generation}, ${counts}`);
    expect(status === LOCK_BROKEN, `master ${master.rank} has not ended with ${LOCK_BROKEN}`);
  }
};

console.log(`Real:      ${SIZE} flockstep masters, each a process, that share a temporary directory and flock(2).
Imitated:  that they are on ${SIZE} hosts, and the faults in parts 2 to 4 (imitations.mjs).
The masters talk only through files. The demonstration hears their events and begins each renewal.`);

// Each master runs one `sleep`, so that the job is at work throughout.
writeFileSync(`${job}.seconds`, '601\n602\n603\n');
const masters = Array.from({ length: SIZE }, (_, rank) => new Master(job, rank, SIZE));
const stopAll = () => Promise.all(masters.map((master) => master.stop()));
let isInterrupted = false;
for (const signal of ['SIGINT', 'SIGTERM'])
  process.on(signal, () => {
    isInterrupted = true;
    void stopAll();
  });
try {
  for (const show of [showProof, showReplay, showLostReply, showBrokenLock]) await show(masters);
  console.log('\ndocs/design.md explains the proof and the slots.');
} catch (error) {
  console.error(
    `\nThe demonstration ${isInterrupted ? 'was stopped' : `has failed: ${error.message}`}`,
  );
  process.exitCode = 1;
} finally {
  await stopAll();
  rmSync(scratch, { recursive: true, force: true });
}
