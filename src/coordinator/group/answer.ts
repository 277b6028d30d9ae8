/** Converts the outcome of a call to the `answer` message for the client. */
import { boundedText } from '../../base/errors/errors.ts';
import type { CallResult } from '../rpc/index.ts';
import type { AgentMessageOf } from '../wire/messages.ts';

type Answer = AgentMessageOf<'answer'>;

export const answerOf = (id: number, call: CallResult): Answer => {
  const result = (call.kind === 'replied' ? call.result : null) as Answer['result'];
  const head = { type: 'answer', id, outcome: call.kind } as const;
  if (call.kind === 'replied' && call.ok)
    return { ...head, ok: true, status: 'OK', text: '', result };
  const status = call.kind === 'unknown' ? '' : call.status;
  return { ...head, ok: false, status, text: boundedText(call.text), result };
};
