#!/usr/bin/env node
/** The command `flockstep`: holds signals from its first moment on, and loads the rest. */
import { holdStopSignals, ignoreDebugSignal } from './signals.ts';

ignoreDebugSignal();

/** Commands that end with 75 when they are asked to stop, from their first moment on. */
if (/^(run|master|agent|qualify)$/.test(process.argv[2] ?? '')) holdStopSignals();

const version = async (): Promise<string> => {
  const { readFileSync } = await import('node:fs');
  const file = new URL('../../../package.json', import.meta.url);
  const manifest = JSON.parse(readFileSync(file, 'utf8')) as { version: string };
  return `flockstep ${manifest.version}\n`;
};

await (await import('./answer.ts')).answer(process.argv.slice(2), version);
