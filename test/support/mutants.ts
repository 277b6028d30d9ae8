/** Broken products, each by a few changes of its compiled text: what the judges of storms must notice. */

export interface Edit {
  /** Below dist/. */
  readonly file: string;
  /** Stands there once. */
  readonly find: string;
  readonly put: string;
}

interface Mutant {
  readonly name: string;
  readonly edits: readonly Edit[];
}

export const MUTANT_VARIABLE = 'FLOCKSTEP_TEST_MUTANT';

const edit = (file: string, find: string, put: string): Edit => ({
  file: `src/${file}`,
  find,
  put,
});

/** A bundle has quotes and indentation of its own. */
const patternOf = (find: string): RegExp => {
  const text = find.replaceAll(/[$()*+.?[\\\]^{|}]/g, String.raw`\$&`);
  return new RegExp(text.replaceAll(/\s+/g, String.raw`\s+`).replaceAll("'", `['"]`), 'g');
};

export const edited = (whole: string, edits: readonly Edit[]): string =>
  edits.reduce((text, { file, find, put }) => {
    const pattern = patternOf(find);
    const count = text.match(pattern)?.length ?? 0;
    // Else the mutant is none, and a test that it fails would tell nothing.
    if (count !== 1) throw new Error(`${file} has ${count} times "${find}"`);
    return text.replace(pattern, () => put);
  }, whole);

const PERMITTED = edit('runtime/life.js', 'async permit() {', 'async permit() {\n        return;');

export const mutants: readonly Mutant[] = [
  // A dropped master publishes what it has run.
  {
    name: 'publishes-before-the-ledger',
    edits: [
      PERMITTED,
      edit(
        'commit/commit.js',
        'const digest = contentDigest(record);\n await permit();',
        'const digest = contentDigest(record);\n await corpus.publish(item, token, digest, inline);',
      ),
      // A newer result would take its place.
      edit(
        'commit/result-files.js',
        'return epoch !== this.#epoch || token < than',
        'return false',
      ),
    ],
  },
  // An item is granted again under its old token.
  {
    name: 'token-stays',
    edits: [
      edit(
        'protocol/ledger-requests.js',
        'const token = state.grants + 1',
        'const token = state.grants || 1',
      ),
      edit('protocol/lease.js', 'token !== item.grants + 1', 'token !== (item.grants || 1)'),
    ],
  },
  // A dropped master is believed by the ledger under whatever token it has.
  {
    name: 'old-token-completes',
    edits: [
      PERMITTED,
      // Whoever was dropped goes on for a while.
      edit('runtime/register.js', 'if (!this.isSilent)', 'if (true)'),
      edit(
        'runtime/watch.js',
        "throw new FlockstepError('E_EVICTED'",
        "this.droppedAtMs ??= ports.clock.now();\n        if (ports.clock.now() < this.droppedAtMs + 3000)\n            return null;\n        throw new FlockstepError('E_EVICTED'",
      ),
      edit(
        'protocol/lease.js',
        "const refuseHolder = (item, token, actor) => {\n    if (token !== item.grants)\n        return 'stale';",
        'const refuseHolder = (item, token, actor) => {',
      ),
      edit(
        'protocol/lease.js',
        "return item.owner === actor.incarnation ? null : 'stale'",
        'return null',
      ),
      edit('protocol/ledger-requests.js', '!isOutside && state.view > writer.view', 'false'),
      edit(
        'protocol/ledger-requests.js',
        '!isOutside && !draft.actor.members.has(writer.incarnation)',
        'false',
      ),
      edit(
        'protocol/ledger.js',
        '!isRevocation(transaction) && !draft.actor.members.has(transaction.incarnation)',
        'false',
      ),
      edit('protocol/ledger.js', 'if (transaction.view < state.view)', 'if (false)'),
      edit(
        'protocol/ledger.js',
        'state.view = transaction.view',
        'state.view = Math.max(state.view, transaction.view)',
      ),
    ],
  },
  // Of the proof of the lock: one condition less each.
  {
    name: 'no-free-lock',
    edits: [edit('runtime/litmus-steps.js', 'await this.#takeFreeLock();', '')],
  },
  {
    name: 'holds-its-own-file',
    edits: [edit('protocol/litmus.js', 'const turn = 1 +', 'const turn = 0 *')],
  },
  {
    name: 'files-stay',
    edits: [edit('protocol/litmus.js', 'const turn = 1 +', 'const turn = 1 + 0 *')],
  },
  {
    name: 'opens-while-others-hold',
    edits: [
      edit(
        'runtime/litmus-steps.js',
        'const tries = others.map(async (lock) => {\n            const descriptor = this.#lockOf(lock);',
        'const tries = others.map(async (lock) => {\n            const descriptor = await this.#descriptors.openLock(this.#root, lock.file, true);',
      ),
    ],
  },
  {
    name: 'writes-when-it-locks',
    edits: [
      edit(
        'runtime/litmus-steps.js',
        'return own && this.#take(own, LOCK_FAILURES.held);',
        'if (own) {\n                await this.#take(own, LOCK_FAILURES.held);\n                this.early = await this.#nonceFiles.write();\n            }\n            return undefined;',
      ),
      edit(
        'runtime/litmus-steps.js',
        "const nonce = await this.bounded('writing the nonce', () => this.#nonceFiles.write());",
        'const nonce = this.early;',
      ),
    ],
  },
  {
    name: 'nobody-attests',
    edits: [edit('runtime/litmus.js', "if (phase !== 'excluded')", 'if (true)')],
  },
  // What is created once replaces what stands there.
  {
    name: 'renamed-over',
    edits: [
      edit(
        'sim/directory.js',
        'async createOnce(path, bytes, options = {}) {',
        "async createOnce(path, bytes, options = {}) {\n        await this.replace(path, bytes);\n        return { outcome: 'created' };",
      ),
      edit(
        'fs/publish.js',
        'else await linkAsync(temporary, request.target);',
        "else process.getBuiltinModule('node:fs').renameSync(temporary, request.target);",
      ),
    ],
  },
  // Each master looks at its own share of the inputs alone.
  {
    name: 'one-look',
    edits: [
      edit(
        'runtime/input-import.js',
        'if (size > 1)\n                    this.isShared',
        'if (false)\n                    this.isShared',
      ),
    ],
  },
  // A new file gets its name before its data is on the disk.
  {
    name: 'unsynced-data',
    edits: [edit('fs/durable.js', 'if (durable)\n            await fsyncAsync(descriptor);', '')],
  },
  // What was created once is told so before its name is on the disk.
  {
    name: 'unsynced-names',
    edits: [edit('fs/publish.js', 'if (request.durable ?? true) {', 'if (false) {')],
  },
  // The ledger decides for files of {out} that are not on the disk.
  {
    name: 'unsynced-stage',
    edits: [edit('commit/stage.js', 'await this.#syncFiles(', 'void (')],
  },
  // An item is finished in the ledger while its line of the table is not on the disk.
  {
    name: 'unsynced-table',
    edits: [edit('commit/result-store.js', 'await this.#tables?.results.sync();', '')],
  },
  // Long output of a failed command enters files/ without a sync.
  {
    name: 'unsynced-failure',
    edits: [
      edit('commit/result-store.js', 'await this.#stage.seal(item, token, record, true);', ''),
    ],
  },
  // The name of the table that replaces one whose sync has failed is not synced.
  {
    name: 'unsynced-new-table',
    edits: [
      edit(
        'commit/result-store.js',
        'await this.#tables?.results.sync();',
        'await this.#directories.sync();\n return this.#tables?.results.sync();',
      ),
    ],
  },
  // An item that leaves nothing does not supersede its older line in a table.
  {
    name: 'old-line-counts',
    edits: [
      edit(
        'commit/commit.js',
        'const wasGrantedBefore = lease.token > lease.attempts',
        'const wasGrantedBefore = false',
      ),
    ],
  },
  // A transaction that cannot be read is skipped, and its segment is retired.
  {
    name: 'damage-is-skipped',
    edits: [
      edit(
        'runtime/endings.js',
        'throw damageError(directory, reading.damage);\n }\n endings',
        'return true;\n }\n endings',
      ),
    ],
  },
  // A file of a command is synced again after its sync has failed, and then believed.
  {
    name: 'failed-sync-is-retried',
    edits: [edit('commit/stage.js', 'throw lostOutput(failedSync);', 'throw failedSync;')],
  },
  // Whoever did an item is told that it is done while the ledger does not know it yet.
  {
    name: 'told-before-the-ledger',
    edits: [
      edit(
        'runtime/finishing.js',
        'const outcome = await this.parts.commit.success',
        // Its client is another process: without a pause the ledger may be quicker, and the mistake is none.
        "this.settle(lease, 'published');\n        await this.context.clock.sleep(500);\n        const outcome = await this.parts.commit.success",
      ),
    ],
  },
  // Nobody publishes what a dropped master had decided: the job never ends.
  {
    name: 'commits-stay',
    edits: [edit('commit/commit.js', 'of ledger.committing()', 'of []')],
  },
];
