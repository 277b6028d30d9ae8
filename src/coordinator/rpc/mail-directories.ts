/**
 * Stores RPC messages (mail) as files. Each pair of endpoints, a requester (caller) and a replier
 * (callee), has one mailbox:
 *
 *   epochs/<E>/calls/<replier>/<requester>/calls      written by the requester
 *                                          replies    written by the replier
 *                                          refusals   written by the replier, one per slot
 *                                          noise      quarantined files, at most NOISE_MAX
 *
 * Only a file's writer removes or replaces it, and only its reader quarantines it. Only regular
 * files of bounded size are read, and links are not followed. Files are not synced: if one is lost,
 * the side that is waiting for an answer retransmits.
 */
import { layout } from '../../base/records/layout.ts';
import { parseMailName } from './rules/envelope.ts';
import type { SharedDirectory, SharedPath } from '../../base/ports/directory.ts';
import type {
  Announcement,
  MailKind,
  MailReading,
  PostedAnswer,
  Posting,
} from '../../base/ports/mail.ts';
import { SerialQueue } from '../../base/async/queues.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { baseName, parentOf } from '../../base/strings/paths.ts';

/** The maximum number of quarantined files per mailbox. Further invalid files are removed. */
export const NOISE_MAX = 64;
/** The maximum number of names that `NoiseQuarantine` remembers as already handled. */
const NOISE_KNOWN_MAX = 1024;
/** The length to which the name of a quarantined file is truncated. */
const NOISE_NAME_CHARACTERS = 80;

const SUBDIRECTORIES = { call: 'calls', reply: 'replies', refusal: 'refusals' } as const;
const EXTENSION = '.json';

export const endpointOfRank = (rank: number): string => `rank-${rank}`;

/** Parses an endpoint name such as `rank-2`. Returns NaN for any other name. */
export const rankOfEndpoint = (endpoint: string): number =>
  Number(/^rank-([0-9]+)$/.exec(endpoint)?.[1] ?? Number.NaN);

export const isEndpoint = (text: string): boolean => /^[a-z0-9][a-z0-9-]{0,31}$/.test(text);

/**
 * The file name of a message, without the extension. To keep refusals from accumulating, a new one
 * reuses the name of the previous one. Within an RPC session, there is one name for each slot (a
 * channel that carries one call at a time). For calls outside a session, there is one name for each
 * requester process.
 */
export const stemOf = (kind: MailKind, name: string): string => {
  if (kind !== 'refusal') return name;
  const parsed = parseMailName(name);
  if (parsed === null) return name;
  return parsed.kind === 'slot' ? `${parsed.session}.${parsed.slot}` : `${parsed.tag}.o`;
};

export const mailFileName = (kind: MailKind, name: string): string =>
  `${stemOf(kind, name)}${EXTENSION}`;

const isRefusalStem = (stem: string): boolean => /^[0-9a-f]{32}\.(o|0|[1-9][0-9]{0,9})$/.test(stem);

const isStem = (kind: MailKind, stem: string): boolean =>
  kind === 'refusal' ? isRefusalStem(stem) : parseMailName(stem) !== null;

/** Temporary files of writers and editors, which are ignored. */
const isTemporary = (name: string): boolean => /^\.|~$|\.tmp$/.test(name);

export interface MailDirectoriesContext {
  readonly epoch: string;
  readonly endpoint: string;
  readonly directory: SharedDirectory;
}

export interface MailDirectoryListing {
  readonly mail: readonly Announcement[];
  /**
   * Files whose names are not valid mail names. Here `name` is the file name with its extension.
   */
  readonly noise: readonly Announcement[];
  /** The endpoints that have a directory for incoming calls. */
  readonly repliers: readonly string[];
}

export class MailDirectories {
  /** The removals in progress, by path. A write waits for the removal of the same path. */
  private readonly removals = new SerialQueue();
  readonly endpoint: string;
  private readonly epoch: string;
  private readonly directory: SharedDirectory;
  private readonly createdDirectories = new Set<SharedPath>();

  constructor(context: MailDirectoriesContext) {
    this.endpoint = context.endpoint;
    this.epoch = context.epoch;
    this.directory = context.directory;
  }

  /**
   * Creates this endpoint's directory and its parents early, so that no client caches them as
   * absent.
   */
  async open(): Promise<void> {
    await this.directory.makeDirectory(layout.callsTo(this.epoch, this.endpoint));
  }

  /**
   * Writes a message file. A refusal replaces an existing file. For a call or reply, returns
   * 'conflict' and changes nothing if the name exists with other content.
   */
  async write(to: string, kind: MailKind, name: string, text: string): Promise<Posting> {
    const mailDirectory = this.mailDirectory(this.endpoint, to, kind);
    const path = `${mailDirectory}/${mailFileName(kind, name)}`;
    await this.removals.run(() => this.ensureDirectory(mailDirectory), path);
    const bytes = Buffer.from(text, 'utf8');
    const create = (): Promise<{ outcome: 'created' | 'exists' }> =>
      this.directory.createOnce(path, bytes, { durable: false });
    if ((await create()).outcome === 'created') return 'posted';
    if (kind !== 'refusal') return 'conflict';
    // Remove and create instead of renaming over the file, which is slow or refused on some mounts.
    // The replacement need not be atomic.
    await this.directory.remove(path);
    return (await create()).outcome === 'created' ? 'posted' : 'conflict';
  }

  /** Removes a file that this endpoint wrote. */
  async remove(to: string, kind: MailKind, name: string): Promise<void> {
    const mailDirectory = this.mailDirectory(this.endpoint, to, kind);
    const path = `${mailDirectory}/${mailFileName(kind, name)}`;
    await this.removals.run(() => this.directory.remove(path), path);
  }

  /** Resolves when no removal is under way. */
  settled(): Promise<void> {
    return this.removals.idle();
  }

  /** Reads the file of a message that was sent to this endpoint. */
  read({ from, kind, name }: Announcement, maxBytes: number): MailReading {
    const mailDirectory = this.mailDirectory(from, this.endpoint, kind);
    const path = `${mailDirectory}/${mailFileName(kind, name)}`;
    let reading = this.directory.examine(path, maxBytes);
    if (reading.kind === 'absent') {
      // The sender announced this file, so "not found" may be a stale cached result. Listing its
      // directories invalidates that.
      if (!this.isListed(path)) return reading;
      reading = this.directory.examine(path, maxBytes);
    }
    if (reading.kind !== 'bytes') return reading;
    const text = Buffer.from(reading.bytes).toString('utf8');
    return { kind: 'text', text, bytes: reading.bytes.length };
  }

  /**
   * Lists the calls, replies and refusals for this endpoint from the senders that `acceptsSender`
   * selects. Each directory is listed before it is entered, so that the client never caches a
   * failed lookup.
   */
  list(acceptsSender: (endpoint: string) => boolean = () => true): MailDirectoryListing {
    const mail: Announcement[] = [];
    const noise: Announcement[] = [];
    const listMailDirectory = (from: string, kind: MailKind): void => {
      const mailDirectory = this.mailDirectory(from, this.endpoint, kind);
      if (!this.listNames(parentOf(mailDirectory)).includes(SUBDIRECTORIES[kind])) return;
      for (const file of this.listNames(mailDirectory)) {
        if (isTemporary(file)) continue;
        const stem = file.endsWith(EXTENSION) ? file.slice(0, -EXTENSION.length) : '';
        if (isStem(kind, stem)) mail.push({ from, kind, name: stem });
        else noise.push({ from, kind, name: file });
      }
    };
    const repliers = this.listNames(layout.calls(this.epoch)).filter(isEndpoint);
    if (repliers.includes(this.endpoint))
      for (const from of this.listNames(layout.callsTo(this.epoch, this.endpoint)))
        if (isEndpoint(from) && acceptsSender(from)) listMailDirectory(from, 'call');
    for (const replier of repliers) {
      if (!acceptsSender(replier)) continue;
      if (!this.listNames(layout.callsTo(this.epoch, replier)).includes(this.endpoint)) continue;
      listMailDirectory(replier, 'reply');
      listMailDirectory(replier, 'refusal');
    }
    return { mail, noise, repliers };
  }

  /**
   * Whether any mailbox was ever created. Lists a parent that always exists, to avoid caching a
   * failed lookup.
   */
  exist(): boolean {
    return this.listNames(layout.state(this.epoch)).includes(baseName(layout.calls(this.epoch)));
  }

  /**
   * The call files that this endpoint has in repliers' mailboxes. At startup, these are left over
   * from a previous process.
   */
  ownCalls(): readonly { readonly to: string; readonly name: string }[] {
    return this.listNames(layout.calls(this.epoch))
      .filter(isEndpoint)
      .filter((to) => this.listNames(layout.callsTo(this.epoch, to)).includes(this.endpoint))
      .flatMap((to) => this.listWritten(to, 'call'))
      .filter(({ name }) => isStem('call', name));
  }

  /** The reply and refusal files that this endpoint has written. */
  answers(): readonly PostedAnswer[] {
    return this.listNames(layout.callsTo(this.epoch, this.endpoint))
      .filter(isEndpoint)
      .flatMap((to) => [...this.listWritten(to, 'reply'), ...this.listWritten(to, 'refusal')]);
  }

  private listWritten<K extends MailKind>(
    to: string,
    kind: K,
  ): { to: string; kind: K; name: string }[] {
    return this.listNames(this.mailDirectory(this.endpoint, to, kind))
      .filter((file) => file.endsWith(EXTENSION) && !isTemporary(file))
      .map((file) => ({ to, kind, name: file.slice(0, -EXTENSION.length) }));
  }

  /**
   * Moves a file to the `noise` directory, or removes it if that is full. `file` includes the
   * extension.
   */
  async setAside({ from, kind }: Pick<Announcement, 'from' | 'kind'>, file: string): Promise<void> {
    const mailDirectory = this.mailDirectory(from, this.endpoint, kind);
    const noise = `${parentOf(mailDirectory)}/noise`;
    await this.ensureDirectory(noise);
    const quarantined = new Set(this.directory.listFresh(noise) ?? []);
    const leaf = `${kind}.${file}`.slice(0, NOISE_NAME_CHARACTERS);
    for (let count = 0; count < NOISE_MAX && quarantined.size < NOISE_MAX; count++) {
      const target = count === 0 ? leaf : `${leaf}.${count}`;
      if (!quarantined.has(target))
        return this.directory.move(`${mailDirectory}/${file}`, `${noise}/${target}`);
    }
    await this.directory.remove(`${mailDirectory}/${file}`);
  }

  private async ensureDirectory(mailDirectory: SharedPath): Promise<void> {
    if (!this.createdDirectories.has(mailDirectory))
      await this.directory.makeDirectory(mailDirectory);
    this.createdDirectories.add(mailDirectory);
  }

  private listNames(path: SharedPath): readonly string[] {
    return this.directory.listFresh(path) ?? [];
  }

  /**
   * Whether fresh listings show each component of the path, starting from the `calls` directory.
   */
  private isListed(path: SharedPath): boolean {
    let mailDirectory = layout.calls(this.epoch);
    for (const name of path.slice(mailDirectory.length + 1).split('/')) {
      if (!this.listNames(mailDirectory).includes(name)) return false;
      mailDirectory = `${mailDirectory}/${name}`;
    }
    return true;
  }

  /** A call and its answers share one mailbox, under the replier's directory. */
  private mailDirectory(from: string, to: string, kind: MailKind): SharedPath {
    const [replier, requester] = kind === 'call' ? [to, from] : [from, to];
    return `${layout.mailbox(this.epoch, replier, requester)}/${SUBDIRECTORIES[kind]}`;
  }
}

/** Quarantines unrecognised files in the background, with one attempt per name. */
export class NoiseQuarantine {
  private readonly directories: MailDirectories;
  private readonly known = new Set<string>();
  private readonly moves = new SerialQueue();

  constructor(directories: MailDirectories) {
    this.directories = directories;
  }

  /** The number of unrecognised names seen so far. */
  get count(): number {
    return this.known.size;
  }

  quarantine(noise: readonly Announcement[]): void {
    for (const each of noise) {
      const key = `${each.from} ${each.kind} ${each.name}`;
      if (this.known.has(key) || this.known.size >= NOISE_KNOWN_MAX) continue;
      this.known.add(key);
      const move = (): Promise<void> => this.directories.setAside(each, each.name);
      // A file that cannot be moved is harmless, because it is never read.
      this.moves.run(move).catch(ignoreFailure);
    }
  }

  settled(): Promise<void> {
    return this.moves.idle();
  }
}
