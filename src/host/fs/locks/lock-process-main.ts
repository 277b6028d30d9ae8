/**
 * The lock process, which opens, locks, reads and closes lock files for one master.
 *
 *   node lock-process-child.js ROOT
 *
 * It writes one answer line to standard output for each request line on standard input, and may
 * block in a lock call for as long as the mount hangs. A `waiting` line precedes the answer if the
 * call waits out errors. The process exits at the end of its input or with its master
 * (host/fs/serving.ts), which releases its locks.
 */
import '../hangs/install.ts';
import { invariant } from '../../../base/errors/assert.ts';
import type { DirectoryAnchor, LockDescriptor } from '../../../base/ports/locks.ts';
import { layout } from '../../../base/records/layout.ts';
import { errorTimeoutMs, waitThroughErrors } from '../hangs/error-waits.ts';
import { loadFlock } from './flock.ts';
import {
  encodeLockMessage,
  toWireError,
  type Handle,
  type LockAnswer,
  type LockProcessLine,
  type LockProcessRequest,
  type LockValues,
  type OpenedHandle,
} from './lock-messages.ts';
import { FileLocks } from './locks.ts';
import { writeAnswer, exitWithMaster, requestLines } from '../serving.ts';
import { mapUncaughtErrors } from '../../process/stack-traces.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';

mapUncaughtErrors();

const openHandles = new Map<Handle, LockDescriptor | DirectoryAnchor>();
let lastHandle = 0;

const registerHandle = (opened: LockDescriptor | DirectoryAnchor): OpenedHandle => {
  const handle = ++lastHandle;
  openHandles.set(handle, opened);
  return { handle, ...opened.identity };
};

const anchorOf = ({ handle }: { readonly handle: Handle }): DirectoryAnchor => {
  const found = openHandles.get(handle);
  invariant(found !== undefined && 'openLock' in found, `handle ${handle} is an anchor`);
  return found;
};

const lockOf = ({ handle }: { readonly handle: Handle }): LockDescriptor => {
  const found = openHandles.get(handle);
  invariant(found !== undefined && 'tryExclusive' in found, `handle ${handle} is a lock`);
  return found;
};

const perform = async (
  locks: FileLocks,
  request: LockProcessRequest,
): Promise<LockValues[LockProcessRequest['call']]> => {
  switch (request.call) {
    case 'open':
      return registerHandle(await locks.open(request.path, request));
    case 'anchor':
      return registerHandle(await locks.anchor(request.path, request.kind));
    case 'openLock':
      return registerHandle(await anchorOf(request).openLock(request.name));
    case 'prepareLock':
      return anchorOf(request).prepareLock(request.name, Buffer.from(request.record, 'base64'));
    case 'flock':
      return lockOf(request).tryExclusive();
    case 'read':
      return Buffer.from(await lockOf(request).read()).toString('base64');
    case 'close': {
      const closing = openHandles.get(request.handle);
      openHandles.delete(request.handle);
      await closing?.close();
      return null;
    }
  }
};

const answer = (message: LockAnswer): void => writeAnswer(encodeLockMessage(message));

const serve = async (root: string): Promise<void> => {
  exitWithMaster();
  loadFlock();
  answer({ kind: 'ready' });
  const locks = new FileLocks(root);
  // Send one line per request, because a master that is blocked itself does not drain the pipe.
  let hasReportedWait = false;
  const onWait = (errno: string): void => {
    if (!hasReportedWait) answer({ kind: 'waiting', errno });
    hasReportedWait = true;
  };
  for (const line of requestLines()) {
    hasReportedWait = false;
    try {
      const { timeoutMs, ...request } = JSON.parse(line) as LockProcessLine;
      if (timeoutMs > errorTimeoutMs())
        waitThroughErrors({
          timeoutMs,
          roots: [{ directory: root, scratch: `${root}/${layout.temporary}` }],
          onWait,
        });
      const value = await perform(locks, request);
      answer({ kind: 'value', value });
    } catch (error) {
      answer({ kind: 'error', error: toWireError(error) });
    }
  }
};

const root = process.argv[2];
invariant(root !== undefined, 'usage: lock-process-child ROOT');
void serve(root)
  // If the master has exited, the error cannot be reported.
  .catch((error: unknown) =>
    unlessFailing(() => answer({ kind: 'error', error: toWireError(error) })),
  )
  .then(() => process.exit());
