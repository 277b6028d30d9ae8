/**
 * The members of all earlier views. A dropped incarnation never returns [P-171], so root must not
 * admit one of them, even if it was stalled for its whole membership and still asks to join.
 *
 * Guarantee: once `load` returns true, every readable earlier view has been read. A view that stays
 * unreadable is logged and skipped.
 */
import { messageOf } from '../../base/errors/errors.ts';
import { layout } from '../../base/records/layout.ts';
import { VIEW, type View } from '../../base/records/record-kinds.ts';
import type { ControlPorts } from '../../base/ports/master.ts';
import { readRecordOnce } from '../../base/async/record-reader.ts';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';

/** Maximum number of views read per call; a long history takes several calls. */
const VIEWS_PER_CALL = 64;
/** Number of calls in which an unreadable view is tried before it is skipped. */
const TRIES_MAX = 20;

type Ports = Pick<ControlPorts, 'directory' | 'log'>;

export class PastMembers {
  private readonly incarnations = new Set<string>();
  /** The first view not yet read. */
  private next = 1;
  private tries = 0;

  has(incarnation: string): boolean {
    return this.incarnations.has(incarnation);
  }

  /** Reads further views without waiting. Returns true once every view before `view` is known. */
  load(ports: Ports, view: View): boolean {
    const end = Math.min(view.view, this.next + VIEWS_PER_CALL);
    while (this.next < end) {
      const why = this.read(ports, this.next);
      if (why !== '' && ++this.tries < TRIES_MAX) return false;
      if (why !== '')
        ports.log.warn({ view: this.next, why }, 'a record of earlier masters cannot be read');
      this.tries = 0;
      this.next += 1;
    }
    return this.next >= view.view;
  }

  private read({ directory }: Ports, number: number): string {
    try {
      const opened = readRecordOnce(directory, layout.view(number), VIEW);
      if (!opened.ok) return opened.reason;
      for (const { incarnation } of opened.value.members) this.incarnations.add(incarnation);
      return '';
    } catch (error) {
      ignoreFailure(error);
      return messageOf(error);
    }
  }
}
