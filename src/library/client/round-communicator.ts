/**
 * The communicator used inside a step of `iterate`. Its operations never cause unhandled
 * rejections.
 */
import { handledElsewhere } from '../../base/errors/expected-failures.ts';
import { Communicator, type MessageFilter, type ReceivedMessage } from './communicator.ts';
import type { WaitOptions } from '../../coordinator/wire/wait.ts';

/**
 * Marks a promise's rejection as handled. A step may start operation A, await B, and only then
 * await A. If another member's death fails both, A is never awaited, and its unhandled rejection
 * would kill this member too.
 */
export const markHandled = <T>(operation: Promise<T>): Promise<T> => {
  operation.catch(handledElsewhere);
  return operation;
};

export class RoundCommunicator extends Communicator {
  override send(...args: Parameters<Communicator['send']>): Promise<void> {
    return markHandled(super.send(...args));
  }

  override receive<Data = unknown>(
    filter?: MessageFilter,
    options?: WaitOptions,
  ): Promise<ReceivedMessage<Data>> {
    return markHandled(super.receive<Data>(filter, options));
  }
}
