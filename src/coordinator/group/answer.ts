/** Converts the outcome of a call to the `answer` message for the client. */
import { boundedText } from '../../base/errors/errors.ts';
import type { CallResult } from '../rpc/index.ts';
import type { AgentMessageOf } from '../wire/messages.ts';

export const answerOf = (id: number, result: CallResult): AgentMessageOf<'answer'> => {
  const answer = { type: 'answer', id, outcome: result.kind } as const;
  if (result.kind === 'replied' && result.ok)
    return {
      ...answer,
      ok: true,
      status: 'OK',
      text: '',
      result: result.result,
    } as AgentMessageOf<'answer'>;
  const status = result.kind === 'unknown' ? '' : result.status;
  const value = result.kind === 'replied' ? result.result : null;
  return {
    ...answer,
    ok: false,
    status,
    text: boundedText(result.text),
    result: value,
  } as AgentMessageOf<'answer'>;
};
