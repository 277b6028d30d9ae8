/**
 * Helpers shared by the writer and readers of a group member's state file (`layout.memberState`).
 */

const STATE_FILE_NAME = /^([0-9a-f]{32})\.([1-9][0-9]{0,15})\.json$/;

/**
 * Splits a file name into the member's ID and the state's sequence number. Returns null if `name`
 * is not the name of a state file.
 */
export const parseStateFileName = (
  name: string,
): { readonly id: string; readonly number: number } | null => {
  const [, id, number] = STATE_FILE_NAME.exec(name) ?? [];
  return id === undefined ? null : { id, number: Number(number) };
};

/** Whether an operation that a member is waiting for involves all members. */
export const isRound = ({ type }: { readonly type: string }): boolean =>
  type === 'collective' || type === 'recover';
