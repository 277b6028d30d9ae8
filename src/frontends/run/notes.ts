/**
 * Records a master's notable events ("notes") in a file beside its log, for `flockstep why`: lost
 * peers, hung calls, backoff after failures, and its exit.
 *
 * Notes are best effort. A failed write does not delay the master, and after NOTES_MAX notes, only
 * the exit is recorded.
 */
import { join } from 'node:path';
import { AFTER_ONLY, NOTHING_LEFT } from '../../base/records/items/item.ts';
import { formatEventLine } from '../../display/text/progress.ts';
import { printable } from '../../base/strings/words.ts';
import type { Log, LogSwitches } from '../../base/ports/log.ts';
import type { MasterPorts } from '../../base/ports/master.ts';
import type { Note } from '../../base/records/generated/note.ts';
import { layout } from '../../base/records/layout.ts';
import type { MasterEvent, MasterOutcome } from '../../coordinator/members/events.ts';
import { LogWriter } from '../../host/workers/log-writer.ts';
import type { Settings } from '../../library/options/settings.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import { withinRealTime } from '../../host/process/clock.ts';
import { OutageNotes } from './outage-notes.ts';

const NOTES_MAX = 1_000;
const TEXT_CHARACTERS_MAX = 1_000;
/** The longest wait for the last write when the master ends. */
const CLOSE_MS = 500;

/**
 * Maps each master event that is noted to the kind under which its note is stored. A master is
 * 'resting' while it backs off after failures, and 'draining' once it has been asked to stop.
 */
const NOTE_KIND_BY_EVENT = { view: 'view', resting: 'rests', draining: 'asked' } as const;

/** The message of a log entry, with its path and cause. */
export const entryText = (fields: Record<string, unknown>, message: string): string =>
  [message, fields['path'], fields['error']]
    .filter((word) => typeof word === 'string' && word !== '')
    .join(': ');

const kindOf = ({ isLateCall, isLockHeld }: Record<string, unknown>): Note['kind'] => {
  if (isLateCall === true) return 'late-call';
  return isLockHeld === true ? 'lock-held' : 'trouble';
};

export class Notes {
  private readonly settings: Pick<Settings, 'dir' | 'watch' | 'master'>;
  private writer: LogWriter | null = null;
  private readonly outages = new OutageNotes();
  private count = 0;
  private incarnation = '';

  constructor(settings: Pick<Settings, 'dir' | 'watch' | 'master'>) {
    this.settings = settings;
  }

  /** Wraps a log so that its entries are also written as notes. */
  wrap(log: Log): Log {
    const noted =
      (level: 'info' | 'warn' | 'error') =>
      (fields: LogSwitches, message: string): void => {
        // Entries marked `isForPeople` are notices for the terminal, and are not noted.
        if (fields.isForPeople !== true) this.add(kindOf(fields), entryText(fields, message));
        log[level](fields, message);
      };
    return { ...log, info: noted('info'), warn: noted('warn'), error: noted('error') };
  }

  /**
   * Returns `ports`, the master's interfaces to the host, with its ID generator wrapped so that
   * this class sees each new ID (`incarnation`). A master gets a new ID when it rejoins after being
   * dropped, and each ID has its own notes file.
   */
  follow(ports: MasterPorts): MasterPorts {
    const { incarnation, nextIncarnation } = ports;
    this.incarnation = incarnation;
    if (nextIncarnation === undefined) return ports;
    return { ...ports, nextIncarnation: () => (this.incarnation = nextIncarnation()) };
  }

  onEvent(event: MasterEvent): void {
    if (event.kind === 'joined') this.begin(event);
    else if (event.kind === 'outage' || event.kind === 'recovered') this.outages.add(event);
    else if (event.kind === 'member-silent' || event.kind === 'member-back')
      this.add(event.kind, formatEventLine(event) ?? '', {
        member: event.member.incarnation,
        ...('leftMs' in event && { leftMs: Math.round(event.leftMs) }),
      });
    else if (event.kind in NOTE_KIND_BY_EVENT)
      this.add(
        NOTE_KIND_BY_EVENT[event.kind as keyof typeof NOTE_KIND_BY_EVENT],
        formatEventLine(event) ?? event.kind,
      );
  }

  private begin({ epoch, rank }: Extract<MasterEvent, { kind: 'joined' }>): void {
    const { dir, watch, master } = this.settings;
    const path = join(dir, layout.notes(epoch, this.incarnation));
    this.writer?.close().catch(ignoreFailure);
    this.count = 0;
    // Ignore write errors. A real storage problem will also affect the master's other files, and is
    // reported there.
    this.writer = new LogWriter(path, () => undefined);
    this.outages.open(join(dir, layout.outageNotes(epoch, this.incarnation)));
    const { memberTtlMs } = master;
    this.add('begins', `master ${rank}`, { memberTtlMs, isWatching: watch });
  }

  private add(kind: Note['kind'], text: string, more: Partial<Note> = {}): void {
    if (this.writer === null || (this.count >= NOTES_MAX && kind !== 'ended')) return;
    this.count += 1;
    const words = printable(text).slice(0, TEXT_CHARACTERS_MAX);
    this.writer.append({ schema: 'flockstep-note-v1', at: Date.now(), kind, text: words, ...more });
  }

  async end({ error }: MasterOutcome): Promise<void> {
    if (this.writer === null) return;
    const finished = this.settings.master.scope === undefined ? NOTHING_LEFT : AFTER_ONLY;
    this.add('ended', error?.message ?? finished, { code: error?.code ?? '' });
    const closed = [this.writer.close().catch(ignoreFailure), this.outages.close()];
    await withinRealTime(CLOSE_MS, Promise.all(closed));
  }
}
