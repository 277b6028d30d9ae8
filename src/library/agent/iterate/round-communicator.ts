/** The communicator of a step of `iterate`. */
import { handledElsewhere } from '../../../base/records/expected-failures.ts';
import { Communicator, type MessageFilter, type ReceivedMessage } from '../communicator.ts';
import type { WaitOptions } from '../wait.ts';

const handled = <T>(operation: Promise<T>): Promise<T> => {
  operation.catch(handledElsewhere);
  return operation;
};

/**
 * A step may begin a receive, and await it only after a send. If a death fails both, the step never gets
 * to the receive, whose unhandled rejection would end this member too.
 */
export class RoundCommunicator extends Communicator {
  override send(
    to: number | string,
    tag: number,
    data: unknown,
    options?: WaitOptions,
  ): Promise<void> {
    return handled(super.send(to, tag, data, options));
  }

  override receive<Data = unknown>(
    filter?: MessageFilter,
    options?: WaitOptions,
  ): Promise<ReceivedMessage<Data>> {
    return handled(super.receive<Data>(filter, options));
  }
}
