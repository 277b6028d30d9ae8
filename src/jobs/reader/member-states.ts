/**
 * Reads the state files in which a group's members publish what their programs are doing
 * (coordinator/group/state-file.ts).
 */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { isMemberState, type MemberState } from '../../base/records/generated/member-state.ts';
import { layout } from '../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { parseStateFileName } from '../../base/records/member-state.ts';
import { parseJson } from '../../base/strings/json.ts';
import type { JobReader } from './open.ts';

/** Maps each member's ID to its state, or to null if its file cannot be read. */
export type MemberStates = ReadonlyMap<string, MemberState | null>;

export class MemberStateReader {
  /**
   * The files from the last read, by path. They are immutable, so only new ones need to be read.
   */
  private known = new Map<string, MemberState>();

  /**
   * Returns the states of the current view's members or, with 'all', every state left by the last
   * run. Null if there are none, which means that the job is not a group or that all its programs
   * have finished.
   */
  read(job: JobReader, which: 'view' | 'all'): MemberStates | null {
    if (!job.hasMemberStates()) return null;
    const { members } = job.view;
    const ids = which === 'all' ? null : new Set(members.map(({ incarnation }) => incarnation));
    let states = this.readOnce(job, ids);
    // A member may replace its file between the listing and the read.
    if ([...states.values()].includes(null)) states = this.readOnce(job, ids);
    return states.size === 0 ? null : states;
  }

  private readOnce({ directory, view }: JobReader, ids: ReadonlySet<string> | null): MemberStates {
    const files = (directory.listFresh(layout.memberStates(view.epoch)) ?? [])
      .flatMap((name) => parseStateFileName(name) ?? [])
      .filter(({ id }) => ids?.has(id) !== false);
    const before = this.known;
    this.known = new Map();
    const states = new Map<string, MemberState | null>();
    // The newest file may be partly written, in which case the previous one still exists and is
    // used.
    for (const { id, number } of files.toSorted((a, b) => b.number - a.number)) {
      const path = layout.memberState(view.epoch, id, number);
      if ((states.get(id) ?? null) !== null) continue;
      const state = before.get(path) ?? this.readFile(directory, path);
      states.set(id, state);
      if (state !== null) this.known.set(path, state);
    }
    return states;
  }

  private readFile(directory: SharedDirectory, path: string): MemberState | null {
    const reading = directory.examine(path, RECORD_BYTES_MAX);
    const value =
      reading.kind === 'bytes' ? parseJson(Buffer.from(reading.bytes).toString()) : null;
    return isMemberState(value) ? value : null;
  }
}
