/**
 * Does what the words say: a command, its help, or why they say nothing. One file with all commands once it
 * is built (src/bundle.mjs); each is set up when it is asked for.
 */
import { exitWith } from './guard.ts';
import { printData, reportFailure, tolerateClosedPipes } from './output.ts';
import { parse, type Parsed } from './parse.ts';

const perform = async (parsed: Parsed): Promise<number> => {
  const { values, operands } = parsed;
  switch (parsed.command.name) {
    case 'explain': {
      const { explain } = await import('./explain.ts');
      return explain(operands[0], values.json ?? false);
    }
    case 'completion': {
      const { completion } = await import('./completion.ts');
      return completion(operands[0]);
    }
    case 'qualify': {
      const { qualify } = await import('./qualify.ts');
      return qualify(parsed);
    }
    case 'doctor': {
      const { doctor } = await import('./doctor.ts');
      return doctor(operands[0] ?? '', parsed);
    }
    case 'verify': {
      const { verify } = await import('./verify.ts');
      return verify(parsed);
    }
    case 'inspect': {
      const { inspectFiles } = await import('./inspect.ts');
      return inspectFiles(parsed);
    }
    case 'logs': {
      const { logs } = await import('./logs.ts');
      return logs(parsed);
    }
    case 'results': {
      const { results } = await import('./results.ts');
      return results(parsed);
    }
    case 'report': {
      const { report } = await import('./report.ts');
      return report(parsed);
    }
    case 'status': {
      const { status } = await import('./status.ts');
      return status(parsed);
    }
    case 'top': {
      const { top } = await import('./top.ts');
      return top(parsed);
    }
    case 'why': {
      const { why } = await import('./why.ts');
      return why(parsed);
    }
    case 'leases': {
      const { leases } = await import('./leases.ts');
      return leases(parsed);
    }
    case 'gc': {
      const { gc } = await import('./gc.ts');
      return gc(parsed);
    }
    case 'agent': {
      const { agent } = await import('./agent.ts');
      return agent(parsed);
    }
    default: {
      const { runOrMaster } = await import('./run.ts');
      return runOrMaster(parsed);
    }
  }
};

const codeOf = async (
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

/** Ends this process. */
export const answer = async (
  words: readonly string[],
  version: () => Promise<string>,
): Promise<never> =>
  // Handles that are still open (a watcher, a timer) must not keep a finished command alive.
  exitWith(await codeOf(words, version));
