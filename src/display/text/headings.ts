/**
 * Assigns unique column headings, in `results` and in the HTML report, to the items' parameters and
 * to the JSON fields that their commands print.
 */

interface Headings {
  /** Maps the name of each parameter or field to its heading. */
  readonly parameters: Map<string, string>;
  readonly fields: Map<string, string>;
}

/**
 * `builtIn` lists the headings of the built-in columns. If a name is already taken, a parameter's
 * heading becomes `{name}` and a field's becomes `.name`. A field also gets the dot if its name is
 * empty or already starts with `.` or `{`.
 */
export const headingsOf = (
  builtIn: Iterable<string>,
  parameters: Iterable<string>,
  fields: Iterable<string>,
): Headings => {
  const taken = new Set(builtIn);
  const reserveHeading = (heading: string, disambiguate: (heading: string) => string): string => {
    if (taken.has(heading)) return reserveHeading(disambiguate(heading), disambiguate);
    taken.add(heading);
    return heading;
  };
  const braced = (name: string): string => `{${name}}`;
  const dotted = (name: string): string => `.${name}`;
  return {
    parameters: new Map([...parameters].map((name) => [name, reserveHeading(name, braced)])),
    fields: new Map(
      [...fields].map((name) => [
        name,
        reserveHeading(/^$|^[.{]/.test(name) ? dotted(name) : name, dotted),
      ]),
    ),
  };
};
