/**
 * Checks that the conformance tests for restarts, files and resource bounds (slot-conformance.md)
 * detect deliberate bugs in the callee's journal and message transport.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JournalPort } from '../../src/base/ports/journal.ts';
import type { ReplierMail } from '../../src/base/ports/mail.ts';
import type { ReplierContext } from '../../src/coordinator/rpc/replier-options.ts';
import { Replier } from '../../src/coordinator/rpc/replier.ts';
import { simulate } from '../../src/testing/sim/index.ts';
import { overriding } from '../support/overriding.ts';
import { FolderWorld } from './folder-world.ts';
import { replierRows } from './rows/index.ts';

type Broken = (context: ReplierContext) => ReplierContext;

const withJournal =
  (change: (journal: JournalPort) => Partial<JournalPort>): Broken =>
  (context) =>
    context.journal === null
      ? context
      : { ...context, journal: overriding(context.journal, change(context.journal)) };

const withMail =
  (change: (mail: ReplierMail) => Partial<ReplierMail>): Broken =>
  (context) => ({ ...context, mail: overriding(context.mail, change(context.mail)) });

const openedWith = (
  journal: JournalPort,
  change: (lines: readonly string[]) => readonly string[],
): Partial<JournalPort> => ({
  open: async (incarnation) => {
    const { life, contents } = await journal.open(incarnation);
    return { life, contents: { ...contents, lines: change(contents.lines) } };
  },
});

/** Silently drops damaged lines. */
const withoutDamage = (lines: readonly string[]): readonly string[] =>
  lines.filter((line) => line.startsWith('{') && line.endsWith('"}') && line.includes('-v1"'));

const mutants: readonly { what: string; broken: Broken; fails: readonly string[] }[] = [
  {
    what: 'the server replies without storing the call in its journal',
    broken: withJournal(() => ({ append: async () => undefined })),
    fails: ['RST-RETRY', 'RST-ALIVE', 'RST-UNCACHED', 'RST-FOREIGN'],
  },
  {
    what: 'a failed journal write is treated as successful',
    broken: withJournal((journal) => ({
      append: (lines) => journal.append(lines).catch(() => undefined),
    })),
    fails: ['FIL-NOSPACE'],
  },
  {
    what: 'the session table is lost on restart',
    broken: withJournal((journal) => openedWith(journal, () => [])),
    fails: ['RST-RETRY', 'RST-DEAD', 'RST-DOUBLE', 'RST-MASS'],
  },
  {
    what: 'calls whose replies are not cached are forgotten on restart',
    broken: withJournal((journal) =>
      openedWith(journal, (lines) => lines.filter((line) => !line.includes('"uncached"'))),
    ),
    fails: ['RST-UNCACHED'],
  },
  {
    what: 'corrupt journal lines are skipped silently',
    broken: withJournal((journal) => openedWith(journal, withoutDamage)),
    fails: ['RST-CORRUPT'],
  },
  {
    what: 'sessions survive a restart that should invalidate them',
    broken: (context) => ({
      ...context,
      settings: { ...context.settings, afterRestart: 'reanimate' },
    }),
    fails: ['RST-DEAD'],
  },
  {
    what: 'the server is configured as persistent but has no journal',
    broken: (context) => ({ ...context, journal: null }),
    fails: ['RST-RETRY'],
  },
  {
    what: 'a half-written call file is answered immediately',
    broken: (context) => ({ ...context, settings: { ...context.settings, growMs: 0 } }),
    fails: ['FIL-TORN'],
  },
  {
    what: 'a reply overwrites an existing file with the same name',
    broken: withMail((mail) => ({
      post: async (to, kind, name, text) => {
        const outcome = await mail.post(to, kind, name, text);
        if (outcome === 'posted') return outcome;
        await mail.withdraw(to, kind, name);
        return mail.post(to, kind, name, text);
      },
    })),
    fails: ['FIL-REPLY-NAME'],
  },
  {
    what: 'an announced call whose file is missing is treated as an empty call',
    broken: withMail((mail) => ({
      read: (announcement, maxBytes) => {
        const reading = mail.read(announcement, maxBytes);
        return reading.kind === 'absent' ? { kind: 'text', text: 'null', bytes: 4 } : reading;
      },
    })),
    fails: ['FIL-LISTING'],
  },
  {
    what: 'message files are never removed',
    broken: withMail(() => ({ withdraw: async () => undefined })),
    fails: ['BND-FILES', 'FIL-RETURN'],
  },
  {
    what: 'invalid files in a mailbox are not quarantined',
    broken: withMail(() => ({ setAside: async () => undefined })),
    fails: ['BND-NOISE', 'FIL-RETURN'],
  },
  {
    what: 'the last committed journal line is lost',
    broken: withJournal((journal) => openedWith(journal, (lines) => lines.slice(0, -1))),
    fails: ['BND-BYTES'],
  },
];

for (const { what, broken, fails } of mutants)
  for (const name of fails)
    test(`conformance case ${name} detects an injected bug: ${what}`, async () => {
      const row = replierRows.find((each) => each.name === name);
      assert(row !== undefined, name);
      const run = simulate(
        { seed: name, faults: { latencyMs: { min: 0, max: 0 }, synchronousMs: 0 } },
        async (sim) => {
          const replier = (context: ReplierContext) => new Replier(broken(context));
          const world = await FolderWorld.make(sim, row.options, { replier });
          try {
            await row.run(world);
          } finally {
            await world.close();
          }
        },
      );
      await assert.rejects(run);
    });
