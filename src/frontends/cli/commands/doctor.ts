/** `doctor DIR`: examines a directory and its mount from one host, and suggests changes. */
import { hostname, release, type } from 'node:os';
import { resolve } from 'node:path';
import { examineDirectory } from '../../../host/doctor/examine.ts';
import { buildDoctorRecord, formatDoctorRecord } from '../../../display/text/doctor.ts';
import { wantsColour } from '../../../display/text/format.ts';
import { PROBE_TIMEOUT_MS_DEFAULT } from '../../../base/records/limits.ts';
import { printRecord } from '../../terminal/output.ts';
import type { Parsed } from '../../../library/options/parse.ts';
import { listenForStopRequests } from '../../terminal/stop-requests.ts';
import { streams } from '../../terminal/streams.ts';

/** The default of --probe-timeout: how long the probes may run without reporting anything. */
const SILENCE_MS_DEFAULT = 20_000;

export const doctor = async ({ operands: [dir = ''], values }: Parsed): Promise<number> => {
  const startedMs = performance.now();
  const stop = listenForStopRequests(null);
  const silenceMs = values['probe-timeout'] ?? SILENCE_MS_DEFAULT;
  const directory = resolve(dir);
  const peer = values['peer-dir'] === undefined ? null : resolve(values['peer-dir']);
  const examination = await examineDirectory({
    directory,
    peer,
    // The probes run in a child process, which is abandoned if it reports nothing for `silenceMs`.
    // Lock calls get a shorter timeout, so that the child can report a hung call before that
    // happens.
    timeoutMs: Math.min(PROBE_TIMEOUT_MS_DEFAULT, silenceMs / 2),
    silenceMs,
    stop: stop.drain,
  }).finally(() => stop.dispose());
  const record = buildDoctorRecord({
    ...examination,
    directory,
    peerDirectory: peer,
    readings: [...examination.readings],
    host: hostname(),
    kernel: `${type()} ${release()}`,
    elapsedMs: performance.now() - startedMs,
  });
  const colour = wantsColour(process.env, streams.stdout.isTTY);
  return printRecord(record, values, () => formatDoctorRecord(record, { colour }));
};
