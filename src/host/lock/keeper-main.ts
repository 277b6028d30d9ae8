/**
 * The keeper of one lock: `node lock-keeper.js PATH NAME LINE`. standby.ts starts it.
 *
 * It sends heartbeats whenever the holder, which may be computing or suspended, reports none of its
 * own. When standard input closes, the holder is gone. The keeper then frees the lock as soon as the
 * holder's command has ended, or terminates that command if the lock is lost.
 */
import { forEachLine } from '../../base/strings/lines.ts';
import { LockedCommand } from './command.ts';
import { LockDirectory } from './directory.ts';
import { pause } from './pause.ts';
import { parseName, type Held } from './rules/names.ts';
import { abandon, heartbeatMs } from './rules/protocol.ts';
import { DISMISSAL, IGNORED_SIGNALS } from './standby.ts';
import { Tenure } from './tenure.ts';

for (const name of IGNORED_SIGNALS) process.on(`SIG${name}`, () => {});

const [path = '', name = '', lastLine = ''] = process.argv.slice(2);
const tenure = new Tenure(new LockDirectory(path), parseName(name) as Held);
const { holder } = tenure.held;
const command = holder.scope === 'command' ? new LockedCommand(holder) : null;
let isHolderBeating = false;

/** A line has `PID:START` for each known process of the command. */
const noteCommand = (line: string): void => {
  for (const [, pid, startTicks] of line.matchAll(/(\d+):(\d+)/g))
    command?.add({ pid: Number(pid), startTicks: Number(startTicks) });
};

const onLine = (line: string): void => {
  if (line === DISMISSAL) process.exit(0);
  isHolderBeating = true;
  noteCommand(line);
};

const keep = async (): Promise<void> => {
  noteCommand(lastLine);
  const holderGone = new Promise((resolve) =>
    process.stdin.on('data', forEachLine(onLine)).on('error', resolve).on('end', resolve),
  );
  const finished = new AbortController();
  void holderGone.then(() => command?.ended()).then(() => finished.abort());
  while (!finished.signal.aborted) {
    const outcome = isHolderBeating ? 'done' : await tenure.beat();
    if (outcome === 'released') return;
    if (outcome === 'deleted' || outcome === 'taken')
      return holderGone.then(() => command?.terminate());
    isHolderBeating = false;
    await pause(heartbeatMs(holder.ttlMs), finished.signal);
  }
  await tenure.end(abandon);
};

void keep().then(() => process.exit(0));
