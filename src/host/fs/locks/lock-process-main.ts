/**
 * The lock process, which opens, locks, reads and closes lock files for one master.
 *
 *   node lock-process-child.js ROOT
 *
 * It writes one answer line to standard output for each request line on standard input, and may
 * block in a lock call for as long as the mount hangs. It exits at the end of its input or with its
 * master (host/fs/serving.ts), which releases its locks.
 */
import { invariant } from '../../../base/errors/assert.ts';
import type { DirectoryAnchor, LockDescriptor } from '../../../base/ports/locks.ts';
import { loadFlock } from './flock.ts';
import {
  lineOf,
  wireError,
  type Handle,
  type LockAnswer,
  type LockRequest,
  type LockValues,
  type Opened,
} from './lock-messages.ts';
import { FileLocks } from './locks.ts';
import { answerLine, exitWithMaster, requestReader } from '../serving.ts';
import { mapUncaughtErrors } from '../../process/stack-traces.ts';
import { unlessFailing } from '../../../base/errors/expected-failures.ts';

mapUncaughtErrors();

class RequestHandler {
  readonly #locks: FileLocks;
  readonly #open = new Map<Handle, LockDescriptor | DirectoryAnchor>();
  #handles = 0;

  constructor(root: string) {
    this.#locks = new FileLocks(root);
  }

  async perform(request: LockRequest): Promise<LockValues[LockRequest['call']]> {
    switch (request.call) {
      case 'open':
        return this.#keep(await this.#locks.open(request.path, request));
      case 'anchor':
        return this.#keep(await this.#locks.anchor(request.path, request.kind));
      case 'openLock':
        return this.#keep(await this.#anchor(request.handle).openLock(request.name));
      case 'prepareLock':
        return this.#anchor(request.handle).prepareLock(
          request.name,
          Buffer.from(request.record, 'base64'),
        );
      case 'flock':
        return this.#lock(request.handle).tryExclusive();
      case 'read':
        return Buffer.from(await this.#lock(request.handle).read()).toString('base64');
      case 'close': {
        const closing = this.#open.get(request.handle);
        this.#open.delete(request.handle);
        await closing?.close();
        return null;
      }
    }
  }

  #keep(opened: LockDescriptor | DirectoryAnchor): Opened {
    const handle = ++this.#handles;
    this.#open.set(handle, opened);
    return { handle, ...opened.identity };
  }

  #anchor(handle: Handle): DirectoryAnchor {
    const found = this.#open.get(handle);
    invariant(found !== undefined && 'openLock' in found, `handle ${handle} is an anchor`);
    return found;
  }

  #lock(handle: Handle): LockDescriptor {
    const found = this.#open.get(handle);
    invariant(found !== undefined && 'tryExclusive' in found, `handle ${handle} is a lock`);
    return found;
  }
}

const answer = (message: LockAnswer): void => answerLine(lineOf(message));

const serve = async (root: string): Promise<void> => {
  exitWithMaster();
  loadFlock();
  answer({ kind: 'ready' });
  const handler = new RequestHandler(root);
  const nextLine = requestReader();
  for (let line = nextLine(); line !== null; line = nextLine()) {
    try {
      const value = await handler.perform(JSON.parse(line) as LockRequest);
      answer({ kind: 'value', value });
    } catch (error) {
      answer({ kind: 'error', error: wireError(error) });
    }
  }
};

const root = process.argv[2];
invariant(root !== undefined, 'usage: lock-process-child ROOT');
void serve(root)
  // If the master has exited, the error cannot be reported.
  .catch((error: unknown) =>
    unlessFailing(() => answer({ kind: 'error', error: wireError(error) })),
  )
  .then(() => process.exit());
