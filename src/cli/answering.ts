/** Does what the words say: a command, its help, or why they say nothing. */
import { exitWith } from './guard.ts';
import { printData, reportFailure, tolerateClosedPipes } from './output.ts';
import { parse, type Parsed } from './parse.ts';

type Perform = (parsed: Parsed) => Promise<number>;

/** Ends this process. */
export type Answer = (words: readonly string[], version: () => Promise<string>) => Promise<never>;

const codeOf = async (
  perform: Perform,
  words: readonly string[],
  version: () => Promise<string>,
): Promise<number> => {
  tolerateClosedPipes();
  try {
    if (words.length === 0) {
      const { overview } = await import('./help.ts');
      process.stderr.write(overview());
      return 2;
    }
    const result = parse(words, process.env);
    if (result.kind === 'version') {
      await printData(await version());
      return 0;
    }
    if (result.kind === 'help') {
      const { helpFor } = await import('./help.ts');
      await printData(helpFor(result, process.stdout.columns));
      return 0;
    }
    return await perform(result.parsed);
  } catch (error) {
    return reportFailure(error);
  }
};

export const answering =
  (perform: Perform): Answer =>
  async (words, version) =>
    // Handles that are still open (a watcher, a timer) must not keep a finished command alive.
    exitWith(await codeOf(perform, words, version));
