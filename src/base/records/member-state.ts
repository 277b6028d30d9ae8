/** What the writer and the readers of a member's published state share (`layout.memberState`). */

const NAME = /^([0-9a-f]{32})\.([1-9][0-9]{0,15})\.json$/;

/** Null if the name is not that of a state's file. */
export const stateFileOf = (
  name: string,
): { readonly id: string; readonly number: number } | null => {
  const [, id, number] = NAME.exec(name) ?? [];
  return id === undefined ? null : { id, number: Number(number) };
};

/** Whether a wait is for a round, in which all members take part. */
export const isRound = ({ type }: { readonly type: string }): boolean =>
  type === 'collective' || type === 'recover';
