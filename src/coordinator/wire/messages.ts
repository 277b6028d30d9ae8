/**
 * Parses the requests that a program (the client) sends to its agent: one JSON object per line, as
 * defined by schemas/agent-*.json.
 *
 * The parser returns either a request that matches the schema exactly, or one reason for rejecting
 * the line. The JSON need not be canonical, because clients may use any language, but duplicate
 * keys are rejected as ambiguous.
 */
import { boundedText } from '../../base/errors/errors.ts';
import { repeatedKey, whyUnparsable } from '../../base/strings/wire-text.ts';
import { AGENT_REQUEST, type AgentRequest } from '../../base/records/generated/agent-request.ts';
import type { AgentMessage } from '../../base/records/generated/agent-message.ts';
import { parseJson } from '../../base/strings/json.ts';
import { withJoinedSurrogates } from './exact-json.ts';

export type { AgentMessage, AgentRequest };
export type AgentMessageOf<T extends AgentMessage['type']> = Extract<AgentMessage, { type: T }>;
export type AgentRequestOf<T extends AgentRequest['type']> = Extract<AgentRequest, { type: T }>;

export const AGENT_VERSION = 1;
/** Limit on the length of a line from the client. */
export const AGENT_LINE_BYTES_MAX = 2 * 1024 * 1024;
/** The agent ends after this many invalid lines. */
export const BAD_LINES_MAX = 16;

/**
 * The values of `kind` in the notice that an agent sends to its program when it exits because of
 * `--fail-fast`.
 */
export const FAIL_FAST = { lost: 'fail-fast-loss', finished: 'fail-fast-finish' } as const;

/** The kind of notice that reports which stored state `iterate` resumes from. */
export const ITERATION_NOTICE = 'iterate';

/**
 * The status of a call that was not sent because the target member has left the group or now has a
 * different rank.
 */
export const VIEW_STATUS = 'VIEW';

export type ParsedRequest =
  | { readonly ok: true; readonly request: AgentRequest }
  | { readonly ok: false; readonly reason: string };

const TYPES = new Set([
  'hello',
  'serve',
  'join',
  'claim',
  'complete',
  'release',
  'abandon',
  'publish',
  'map-add',
  'map-claim',
  'map-wait',
  'map-end',
  'compare',
  'hold',
  'call',
  'respond',
  'exchange',
  'recover',
  'iterate',
  'iterate-end',
  'send',
  'receive',
  'probe',
  'lock',
  'unlock',
  'read',
  'cancel',
  'leave',
  'stop',
]);

const TEXT_BYTES_MAX = 1024 * 1024;
const BASE64_LENGTH_MAX = 4 * Math.ceil(TEXT_BYTES_MAX / 3);

/** Fields that carry content inline, with their limits and the alternative for larger content. */
const LONG_TEXTS = {
  content: { max: TEXT_BYTES_MAX, instead: 'pass a file path instead' },
  contentBase64: { max: BASE64_LENGTH_MAX, instead: 'pass a file path instead' },
  stdout: { max: TEXT_BYTES_MAX, instead: 'write it to a file in the `out` directory instead' },
  stdoutBase64: {
    max: BASE64_LENGTH_MAX,
    instead: 'write it to a file in the `out` directory instead',
  },
  stderr: { max: TEXT_BYTES_MAX, instead: 'write it to a file in the `out` directory instead' },
} as const;

const validateTextLengths = (request: object): string | null => {
  for (const [name, { max, instead }] of Object.entries(LONG_TEXTS)) {
    const text: unknown = (request as Record<string, unknown>)[name];
    if (typeof text === 'string' && text.length > max)
      return `the field '${name}' is longer than 1 MiB; ${instead}`;
  }
  return null;
};

/** Parses one request. `line` is null if it exceeded the length limit. */
export const parseRequest = (line: string | null): ParsedRequest => {
  const refused = (reason: string): ParsedRequest => ({ ok: false, reason: boundedText(reason) });
  if (line === null)
    return refused(
      `the request is longer than ${AGENT_LINE_BYTES_MAX} bytes; ` +
        'put large data in a file and pass its path',
    );
  line = withJoinedSurrogates(line);
  const unparsable = whyUnparsable(line);
  if (unparsable !== null) return refused(unparsable);
  const value = parseJson(line);
  if (value === undefined) return refused('not JSON');
  if (typeof value !== 'object' || value === null || Array.isArray(value))
    return refused('not a JSON object');
  const { type, v } = value as { type?: unknown; v?: unknown };
  if (typeof type !== 'string') return refused('missing type');
  if (!TYPES.has(type)) return refused(`unknown type ${JSON.stringify(type.slice(0, 64))}`);
  const repeated = repeatedKey(line);
  if (repeated !== null) return refused(`duplicate key ${JSON.stringify(repeated.slice(0, 64))}`);
  if (type === 'hello' && v !== AGENT_VERSION)
    return refused(
      `unsupported protocol version ${JSON.stringify(v) ?? '(none given)'}; ` +
        `this agent supports version ${AGENT_VERSION}`,
    );
  const tooLong = validateTextLengths(value);
  if (tooLong !== null) return refused(`${type}: ${tooLong}`);
  if (!AGENT_REQUEST.is(value)) return refused(`${type}: ${AGENT_REQUEST.why()}`);
  return { ok: true, request: value };
};
