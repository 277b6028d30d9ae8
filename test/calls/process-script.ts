/**
 * Implements fault injection (`ScriptLevel`) for `ProcessWorld`, the fixture that runs remote-call
 * tests against a child process. Tests can falsify the child's directory listings, and make its
 * file operations fail through an LD_PRELOAD shim.
 */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import type { ScriptLevel } from './world.ts';

const JOURNAL = '/call-journals/rank-0';

/**
 * Maps each operation to the system call and path pattern of a shim rule
 * (src/testing/faults/shim.c).
 */
const CALLS: Readonly<Record<string, readonly [call: string, path: string]>> = {
  'journal append': ['write', `${JOURNAL}/`],
  'journal sync': ['fsync', `${JOURNAL}/`],
  // The write of the record that starts a new journal generation (`life`).
  'journal write': ['write', `${JOURNAL}/~call-life`],
  'journal rename': ['rename', `${JOURNAL}/`],
  'journal sync-name': ['fsync', `${JOURNAL}$`],
  'journal remove': ['unlink', '.ndjson$'],
  'journal link': ['link', '/lives/'],
  // The directories already exist, but they are still synced.
  'journal make-directory': ['fsync', '/lives$'],
  'mail write': ['write', '/shared/tmp/'],
  'mail link': ['link', '/replies/'],
  'mail verify': ['read', '/replies/'],
};

export interface ScriptedProcess {
  ask(what: string, ...args: readonly unknown[]): void;
  round(): Promise<void>;
  rule(rules: readonly string[]): void;
  /** The file in which the shim logs the faults that it has injected. */
  readonly struckFile: string;
}

export const realScriptLevel = (place: ScriptedProcess): ScriptLevel => {
  let rules: string[] = [];
  let serial = 0;
  return {
    show: (name, times) => place.ask('show', name, times),
    ghost: (from, name) => place.ask('ghost', from, name),
    fail: ({ operation, errno, effect, where, times }) => {
      const found = CALLS[`${where} ${operation}`];
      assert(found !== undefined, `a call of the system for ${where} ${operation}`);
      const [call, path] = found;
      const how = effect === 'before' ? 'fail' : 'lost';
      const isEach = times === Infinity;
      for (let count = 0; count < (isEach ? 1 : times); count += 1) {
        serial += 1;
        // The shim keys its counters by rule text, so `serial` makes each rule distinct.
        const when = isEach ? '*' : '1';
        rules.push(`${call} ${how} ${errno} ${when} ${path} replier-child ${serial}`);
      }
      place.rule(rules);
    },
    failures: () =>
      existsSync(place.struckFile) ? readFileSync(place.struckFile, 'utf8').split('\n').length : 0,
    heal: () => {
      rules = [];
      place.rule(rules);
    },
    round: () => place.round(),
  };
};
