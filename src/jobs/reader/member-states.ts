/** Reads what the programs of a group have published of themselves (library/agent/group/state-file.ts). */
import type { SharedDirectory } from '../../base/ports/directory.ts';
import { isMemberState, type MemberState } from '../../base/records/generated/member-state.ts';
import { layout } from '../../base/records/layout.ts';
import { RECORD_BYTES_MAX } from '../../base/records/limits.ts';
import type { View } from '../../base/records/record-kinds.ts';
import { parseJson } from '../../base/strings/json.ts';

/** By rank. An entry is null for a member without a file, and 'unreadable' if its file cannot be read. */
export type MemberStates = readonly (MemberState | 'unreadable' | null)[];

const NAME = /^([0-9a-f]{32})\.([1-9][0-9]{0,15})\.state$/;
/** A member may replace its file between the listing and the read. */
const ATTEMPTS = 2;

export class MemberStateReader {
  private readonly directory: SharedDirectory;
  /** The files of the last read, by path. A file never changes, so a follower reads only new ones. */
  private known = new Map<string, MemberState>();

  constructor(directory: SharedDirectory) {
    this.directory = directory;
  }

  /** Null if no member has a state: the masters run commands, or their programs have all finished. */
  read(view: View): MemberStates | null {
    let states = this.readOnce(view);
    for (let attempt = 1; attempt < ATTEMPTS && states.includes('unreadable'); attempt += 1)
      states = this.readOnce(view);
    return states.every((state) => state === null) ? null : states;
  }

  private readOnce({ members }: View): MemberStates {
    const numbers = new Map<string, number[]>();
    for (const name of this.directory.listFresh(layout.payloads) ?? []) {
      const [, id, number] = NAME.exec(name) ?? [];
      if (id !== undefined) numbers.set(id, [...(numbers.get(id) ?? []), Number(number)]);
    }
    const before = this.known;
    this.known = new Map();
    return members.map(({ incarnation }) => {
      const own = numbers.get(incarnation);
      if (own === undefined) return null;
      // The newest file may be half written, and then the one before it is still there.
      for (const number of own.toSorted((a, b) => b - a)) {
        const path = layout.memberState(incarnation, number);
        const state = before.get(path) ?? this.readFile(path);
        if (state === null) continue;
        this.known.set(path, state);
        return state;
      }
      return 'unreadable';
    });
  }

  private readFile(path: string): MemberState | null {
    const reading = this.directory.examine(path, RECORD_BYTES_MAX);
    const value =
      reading.kind === 'bytes' ? parseJson(Buffer.from(reading.bytes).toString()) : null;
    return isMemberState(value) ? value : null;
  }
}
