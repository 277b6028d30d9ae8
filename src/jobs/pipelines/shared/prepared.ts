/**
 * Provides the paths that the `{NAME}` placeholders of `--with` expand to on one master. Each is
 * either the user's own path, or a directory of another job's results, which is created before the
 * first command and removed when the master exits.
 *
 * Guarantee: after each attempt, the files are compared with the version for which its item was
 * created (versions.ts), and the attempt counts only if they match. Commands that finish at about
 * the same time share one check, and checks take at most a tenth of the elapsed time.
 */
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describeWithOption } from '../../../base/records/shared-names.ts';
import type { LayoutOutcome } from '../../../base/ports/inputs.ts';
import { removeGradually } from '../../../host/fs/remove-gradually.ts';
import { realRandom } from '../../../host/process/random.ts';
import { StageLayout } from '../../../base/records/output-layout.ts';
import { escapeRawBytes } from '../../../base/strings/bytes.ts';
import { awaitVisible, InputDirectories } from '../input-directory.ts';
import { readStepList, type StepStorage } from '../lists.ts';
import type { EarlierJob, Shared } from '../step.ts';
import { firstAdded, firstChanged, listFiles, type SharedFile } from './files.ts';
import { storedVersions, tagOf } from './versions.ts';
import { handledElsewhere, ignoreFailure } from '../../../base/errors/expected-failures.ts';
import { Refusal } from '../input-files.ts';
import { withoutNotRun, NOT_RUN } from '../../../base/records/items/failure-reasons.ts';

const CHECK_INTERVAL_MS_MIN = 100;
/** The pause after a check, as a multiple of the time that the check took. */
const PAUSE_TO_CHECK_RATIO = 9;

/** One `--with` input, ready for commands to use. */
interface Prepared {
  readonly name: string;
  readonly path: string;
  /** For a job, its `--makes` paths that were edited after their commands ran. */
  readonly edited?: readonly string[] | undefined;
  /** Checks the files. Resolves to a failure reason, or to null if they are unchanged. */
  readonly check: () => Promise<string | null>;
}

interface RunContext extends StepStorage {
  readonly selection: number;
  readonly output: string;
  readonly warn: (text: string) => void;
}

export class PreparedShared {
  private readonly shared: readonly Shared[];
  private readonly run: RunContext;
  private readonly root: string;
  private prepared: Promise<readonly Prepared[]> | null = null;
  /** The digest of the `--with` versions, with which the key of each item must end. */
  private tag: string | null = null;
  /** The first failure reason that a check has found. Once set, it fails every later attempt. */
  private damage: string | null = null;
  /** The check that is scheduled but has not started, so that more attempts can still share it. */
  private nextCheck: Promise<string | null> | null = null;
  private lastCheck: Promise<unknown> = Promise.resolve();
  private checkDueAtMs = 0;
  private isClosed = false;

  constructor(shared: readonly Shared[], run: RunContext) {
    this.shared = shared;
    this.run = run;
    this.root = join(run.output, new StageLayout(run.epoch).shared(realRandom.hex(8)));
  }

  /** Returns the `--with` paths for an attempt of this item, and prepares them on first use. */
  async layOut(item: string): Promise<LayoutOutcome> {
    try {
      const all = await (this.prepared ??= this.prepare());
      if (this.damage !== null) throw new Refusal(this.damage);
      if (this.tag === null || !item.endsWith(this.tag))
        throw new Refusal('the item was added with another --with');
      return {
        shared: Object.fromEntries(all.map(({ name, path }) => [name, path])),
        edited: all.flatMap(({ edited = [] }) => edited),
        findDamage: () => (this.nextCheck ??= this.checkWhenDue(all)),
      };
    } catch (error) {
      if (error instanceof Refusal) return { refusal: `${NOT_RUN}${error.message}` };
      // Do not cache the failure, because the caller retries after an outage.
      this.prepared = null;
      throw error;
    }
  }

  close(): Promise<void> {
    this.isClosed = true;
    // If this fails, `gc` removes the directory later.
    return removeGradually(this.root).catch(ignoreFailure);
  }

  private async checkWhenDue(all: readonly Prepared[]): Promise<string | null> {
    await this.lastCheck;
    await sleep(Math.max(0, this.checkDueAtMs - performance.now()));
    this.nextCheck = null;
    const check = this.check(all);
    this.lastCheck = check.catch(handledElsewhere);
    return check;
  }

  private async check(all: readonly Prepared[]): Promise<string | null> {
    const startedMs = performance.now();
    for (const each of all) this.damage ??= await each.check();
    const nowMs = performance.now();
    this.checkDueAtMs =
      nowMs + Math.max(CHECK_INTERVAL_MS_MIN, PAUSE_TO_CHECK_RATIO * (nowMs - startedMs));
    return this.damage;
  }

  private async prepare(): Promise<Prepared[]> {
    const { run } = this;
    const versions = await awaitVisible('the record of --with', () =>
      storedVersions(run, run.selection),
    );
    this.tag = tagOf(versions);
    const all: Prepared[] = [];
    for (const shared of this.shared) {
      const { name, job } = shared;
      const listDigest = versions.with?.find((each) => each.name === name)?.version?.list;
      if (listDigest === undefined) throw new Refusal(`this run has no {${name}}`);
      all.push(
        await (job === null
          ? this.preparePath(shared, listDigest)
          : this.prepareJobResults(name, job, listDigest)),
      );
    }
    await this.check(all);
    return all;
  }

  private async preparePath({ name, given, path }: Shared, listDigest: string): Promise<Prepared> {
    const files = [
      ...(await awaitVisible(`the list of ${given}`, () =>
        readStepList<SharedFile>(this.run, listDigest),
      )),
    ];
    let checks = 0;
    const check = async (): Promise<string | null> => {
      // Warn if the command adds files, such as an index, to the `--with` directory. This is tested
      // only once, in check 2: check 1 runs before any command, and check 2 after the first one.
      const added = (checks += 1) === 2 ? await firstAdded(path, files) : null;
      if (added !== null)
        this.run.warn(
          `${escapeRawBytes(join(given, added))} (${describeWithOption(name)}) was added during the run, ` +
            'so the next run repeats every item; to avoid this, create such files before starting the run',
        );
      const changed = await firstChanged(path, files);
      if (changed === null) return null;
      const file = escapeRawBytes(join(given, changed));
      return (
        `${file} (${describeWithOption(name)}) has changed since the run began; ` +
        'run the line again with --rerun changed'
      );
    };
    return { name, path, check };
  }

  private async prepareJobResults(
    name: string,
    job: EarlierJob,
    listDigest: string,
  ): Promise<Prepared> {
    const path = join(this.root, name);
    const directories = new InputDirectories({ from: [job] }, this.run);
    const created = await directories.create(
      path,
      [{ epoch: this.run.epoch, list: listDigest }],
      () => this.isClosed,
    );
    if ('refusal' in created) throw new Refusal(withoutNotRun(created.refusal));
    const files = await listFiles(path);
    const check = async (): Promise<string | null> => {
      const changed = await firstChanged(path, files);
      if (changed === null) return created.findCutRead();
      const file = `{${name}}/${escapeRawBytes(changed)}`;
      return (
        (await created.findDamage()) ??
        `${file} was changed, but all items share it; work on a copy`
      );
    };
    return { name, path, check, edited: created.edited };
  }
}
