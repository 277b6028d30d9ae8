/**
 * Helpers shared by the writer and readers of a group member's state file (`layout.memberState`).
 */

const NAME = /^([0-9a-f]{32})\.([1-9][0-9]{0,15})\.json$/;

/** Returns null if `name` is not the name of a state file. */
export const parseStateFileName = (
  name: string,
): { readonly id: string; readonly number: number } | null => {
  const [, id, number] = NAME.exec(name) ?? [];
  return id === undefined ? null : { id, number: Number(number) };
};

/** Whether the member is waiting for an operation that involves all members. */
export const isRound = ({ type }: { readonly type: string }): boolean =>
  type === 'collective' || type === 'recover';
