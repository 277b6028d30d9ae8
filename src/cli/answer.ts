/** All commands, in one file once it is built (src/bundle.mjs); each is set up when it is asked for. */
import { answering, type Answer } from './answering.ts';
import type { Parsed } from './parse.ts';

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

export const answer: Answer = answering(perform);
