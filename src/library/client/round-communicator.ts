/** The communicator of a step of `iterate`. */
import { handledElsewhere } from '../../base/errors/expected-failures.ts';
import { Communicator, type MessageFilter, type ReceivedMessage } from './communicator.ts';
import type { WaitOptions } from '../../coordinator/wire/wait.ts';

/**
 * A step may begin one operation, and await it only after another. If a death fails both, the step never
 * gets to the first, whose unhandled rejection would end this member too.
 */
export const handled = <T>(operation: Promise<T>): Promise<T> => {
  operation.catch(handledElsewhere);
  return operation;
};

export class RoundCommunicator extends Communicator {
  override send(...args: Parameters<Communicator['send']>): Promise<void> {
    return handled(super.send(...args));
  }

  override receive<Data = unknown>(
    filter?: MessageFilter,
    options?: WaitOptions,
  ): Promise<ReceivedMessage<Data>> {
    return handled(super.receive<Data>(filter, options));
  }
}
