/** The failed start of `agent`, whose command line may be refused before its code is loaded. */
import type { AgentMessage } from '../../../coordinator/wire/messages.ts';
import { boundedText, type FlockstepError } from '../../../base/errors/errors.ts';
import { ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { printJson } from '../../terminal/output.ts';

/** Tells the client why the agent cannot start, because a client may not read standard error. */
export const reportFailedStart = async (cause: FlockstepError): Promise<void> => {
  const { code, message, exitCode } = cause;
  const ended: AgentMessage = {
    type: 'ended',
    exitCode,
    error: { code, message: boundedText(message) },
    report: null,
  };
  await printJson(ended).catch(ignoreFailure);
};
