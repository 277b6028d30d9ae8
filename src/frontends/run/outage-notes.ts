/**
 * Records the file server outages that a master observes, for `why` and `report`. They go in a
 * separate file, so that one directory listing finds them without reading the logs of all past
 * masters.
 */
import { hostname } from 'node:os';
import { ignoreFailure } from '../../base/errors/expected-failures.ts';
import type { OutageEvent } from '../../base/ports/outages.ts';
import type { Note } from '../../base/records/generated/note.ts';
import { boundedText } from '../../base/strings/error-text.ts';
import { recoveryText, slowCallText } from '../../base/strings/outage-text.ts';
import { LogWriter } from '../../host/workers/log-writer.ts';

export class OutageNotes {
  private writer: LogWriter | null = null;
  /** Notes buffered until the master has joined a job. */
  private readonly unwritten: Note[] = [];
  private beganAt = 0;

  /**
   * Starts writing to `path`, unless a file is already open. A master that rejoins continues with
   * its original file, so that the start and end of an outage are recorded together.
   */
  open(path: string): void {
    this.writer ??= new LogWriter(path, () => undefined);
    for (const note of this.unwritten.splice(0)) this.writer.append(note);
  }

  add(event: OutageEvent): void {
    if (event.kind === 'outage') this.beganAt = Date.now() - event.waitedMs;
    const note: Note = {
      schema: 'flockstep-note-v1',
      at: Math.round(this.beganAt + (event.kind === 'outage' ? 0 : event.durationMs)),
      kind: event.kind,
      text: boundedText(
        event.kind === 'outage' ? slowCallText(event) : recoveryText(event.durationMs),
      ),
      host: hostname(),
    };
    if (this.writer === null) this.unwritten.push(note);
    else this.writer.append(note);
  }

  async close(): Promise<void> {
    await this.writer?.close().catch(ignoreFailure);
  }
}
