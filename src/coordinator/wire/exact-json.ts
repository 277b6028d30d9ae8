/**
 * Detects values that would not survive a JSON round trip, so that they are rejected instead of
 * silently changed.
 */
import { types } from 'node:util';
import { messageOf, refuseUsage } from '../../base/errors/errors.ts';

/**
 * Matches escapes, quotes and numbers as separate tokens, because a pattern for a whole string
 * overflows the stack on long strings.
 */
const TOKEN = /\\.|"|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/g;
const DIGITS_SHOWN = 40;

const isExact = (literal: string): boolean => {
  const value = Number(literal);
  if (/[.eE]/.test(literal)) return Number.isFinite(value);
  return value === 0 || String(value) === literal;
};

/**
 * Returns an error message if parsing would change a number in this valid JSON text, or else null.
 */
export const validateJsonNumbers = (json: string): string | null => {
  let isInString = false;
  for (const [token] of json.matchAll(TOKEN)) {
    if (token === '"') isInString = !isInString;
    else if (!isInString && !isExact(token))
      return `the number ${token.slice(0, DIGITS_SHOWN)} is too large to represent exactly: send it as a string`;
  }
  return null;
};

/** A `JSON.stringify` replacer that throws for values that would become `null` or `{}`. */
const rejectLossyValue = (_key: string, value: unknown): unknown => {
  if (typeof value === 'number' && !Number.isFinite(value))
    throw new Error(`JSON cannot represent ${value}`);
  if (typeof value === 'object' && (types.isMap(value) || types.isSet(value)))
    throw new Error(`JSON cannot represent ${value.constructor.name}`);
  return value;
};

/** Serializes a request to the agent. Throws E_USAGE for a value that JSON cannot hold. */
export const exactJson = (request: { readonly type: string }): string => {
  try {
    return JSON.stringify(request, rejectLossyValue);
  } catch (error) {
    refuseUsage(`${request.type}: ${messageOf(error)}`);
  }
};

/**
 * Matches an escaped surrogate pair. It also consumes escaped backslashes, so that their second
 * character is not mistaken for the start of an escape.
 */
const ESCAPE = /\\u(d[89ab][0-9a-f]{2})\\u(d[c-f][0-9a-f]{2})|\\\\/gi;

/**
 * Replaces escaped surrogate pairs with the characters that they encode. Many JSON writers escape a
 * character above U+FFFF as two halves, which are valid only together.
 */
export const withJoinedSurrogates = (json: string): string =>
  json.replaceAll(ESCAPE, (escape, high?: string, low: string = '') =>
    high === undefined ? escape : String.fromCharCode(parseInt(high, 16), parseInt(low, 16)),
  );
