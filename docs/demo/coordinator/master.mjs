// One master of the demonstration. It tells run.mjs what happens, and does what run.mjs asks.
//
//   node master.mjs DIRECTORY RANK SIZE
import { defineProcedure, openHost, runMaster, silentLog } from 'flockstep';
import { faults, imitate } from './imitations.mjs';

const [output, rank, size] = process.argv.slice(2);
const report = (kind, fields) => {
  if (process.connected) process.send({ ...fields, kind });
};

let executions = 0;
let losesNextReply = false;
const takeTicket = await defineProcedure({
  name: 'tickets.take',
  effect: 'outside',
  arguments: { type: 'object', additionalProperties: false },
  result: {
    type: 'object',
    additionalProperties: false,
    properties: { ticket: { type: 'integer' } },
  },
  run: async () => {
    executions += 1;
    faults.losesMail = losesNextReply;
    losesNextReply = false;
    report('executed', { ticket: executions });
    return { ok: true, result: { ticket: executions } };
  },
});

let calls;
let readCounters;
const requests = {
  call: ({ to, procedure }) => calls.call(to, procedure, {}),
  setFaults: (changes) => Object.assign(faults, changes),
  loseNextReply: () => (losesNextReply = true),
  count: () => ({ executions, resent: readCounters().calls.resent, ...calls.statistics() }),
};
process.on('message', async ({ id, name, fields }) =>
  report('answer', { id, value: await requests[name](fields) }),
);

const options = {
  command: ['sleep', '{}'],
  workers: 1,
  rank: Number(rank),
  size: Number(size),
  lock: 'flock',
  carrier: 'in-place',
  // The demonstration asks for each renewal, so none must begin by itself.
  renewIntervalMs: 3_600_000,
};
const host = {
  output,
  create: true,
  input: null,
  values: { kind: 'lines', file: `${output}.seconds`, endsWithNul: false },
  log: { ...silentLog, debug: (fields, text) => report('debug', { ...fields, text }) },
};
const ports = imitate(await openHost(host, options), `host-${rank}`);

const stop = new AbortController();
for (const event of ['SIGINT', 'SIGTERM', 'disconnect']) process.on(event, () => stop.abort());
const outcome = await runMaster(options, ports, {
  now: stop.signal,
  onEvent: (event) => report(event.kind, event),
  onCounters: (read) => (readCounters = read),
  calls: {
    procedures: [takeTicket],
    onOpen: (opened) => {
      calls = opened;
      report('open', { incarnation: ports.incarnation });
    },
  },
});
process.exitCode = outcome.exitCode;
report('outcome', outcome);
process.channel?.unref();
