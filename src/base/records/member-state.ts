/** The names of the files in which the members of a group publish their states (`layout.memberState`). */

const NAME = /^([0-9a-f]{32})\.([1-9][0-9]{0,15})\.json$/;

/** Null for any other name. */
export const stateFileOf = (
  name: string,
): { readonly id: string; readonly number: number } | null => {
  const [, id, number] = NAME.exec(name) ?? [];
  return id === undefined ? null : { id, number: Number(number) };
};
