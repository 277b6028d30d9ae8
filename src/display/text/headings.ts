/** Gives each parameter and field a heading that no other column has, in `results` and in the report. */

interface Headings {
  /** By the name of the parameter or field. */
  readonly parameters: Map<string, string>;
  readonly fields: Map<string, string>;
}

/**
 * `builtIn` are the headings of the built-in columns. A parameter whose name is taken is `{name}`, and
 * a field is `.name`. A field also gets the dot if its name is empty or looks like one of these forms.
 */
export const headingsOf = (
  builtIn: Iterable<string>,
  parameters: Iterable<string>,
  fields: Iterable<string>,
): Headings => {
  const taken = new Set(builtIn);
  const take = (heading: string, marked: (heading: string) => string): string => {
    if (taken.has(heading)) return take(marked(heading), marked);
    taken.add(heading);
    return heading;
  };
  const braced = (name: string): string => `{${name}}`;
  const dotted = (name: string): string => `.${name}`;
  return {
    parameters: new Map([...parameters].map((name) => [name, take(name, braced)])),
    fields: new Map(
      [...fields].map((name) => [name, take(/^$|^[.{]/.test(name) ? dotted(name) : name, dotted)]),
    ),
  };
};
