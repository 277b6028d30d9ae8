/** Reads what the programs of a group have published of themselves (coordinator/group/state-file.ts). */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { isMemberState, type MemberState } from '../../base/records/generated/member-state.ts';
import { layout } from '../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import { stateFileOf } from '../../base/records/member-state.ts';
import { parseJson } from '../../base/strings/json.ts';
import type { JobReader } from './open.ts';

/** By the members' ids. A state is null if its file cannot be read. */
export type MemberStates = ReadonlyMap<string, MemberState | null>;

/** A member may replace its file between the listing and the read. */
const ATTEMPTS = 2;

export class MemberStateReader {
  private readonly directory: SharedDirectory;
  /** The files of the last read, by path. A file never changes, so a follower reads only new ones. */
  private known = new Map<string, MemberState>();

  constructor(directory: SharedDirectory) {
    this.directory = directory;
  }

  /**
   * The states of the members of the job's view, or all that its last run has left. Null if there is none:
   * the masters run commands, or their programs have all finished.
   */
  read(job: JobReader, which: 'view' | 'all'): MemberStates | null {
    if (!job.hasMemberStates()) return null;
    const { epoch, members } = job.view;
    const ids = which === 'all' ? null : new Set(members.map(({ incarnation }) => incarnation));
    let states = this.readOnce(epoch, ids);
    for (let attempt = 1; attempt < ATTEMPTS && [...states.values()].includes(null); attempt += 1)
      states = this.readOnce(epoch, ids);
    return states.size === 0 ? null : states;
  }

  private readOnce(epoch: string, ids: ReadonlySet<string> | null): MemberStates {
    const files = (this.directory.listFresh(layout.memberStates(epoch)) ?? [])
      .flatMap((name) => stateFileOf(name) ?? [])
      .filter(({ id }) => ids?.has(id) !== false);
    const before = this.known;
    this.known = new Map();
    const states = new Map<string, MemberState | null>();
    // The newest file may be half written, and then the one before it is still there.
    for (const { id, number } of files.toSorted((a, b) => b.number - a.number)) {
      const path = layout.memberState(epoch, id, number);
      if ((states.get(id) ?? null) !== null) continue;
      const state = before.get(path) ?? this.readFile(path);
      states.set(id, state);
      if (state !== null) this.known.set(path, state);
    }
    return states;
  }

  private readFile(path: string): MemberState | null {
    const reading = this.directory.examine(path, RECORD_BYTES_MAX);
    const value =
      reading.kind === 'bytes' ? parseJson(Buffer.from(reading.bytes).toString()) : null;
    return isMemberState(value) ? value : null;
  }
}
