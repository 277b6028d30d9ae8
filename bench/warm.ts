/** The processor time of a quick item, apart from the start of a run and from V8's optimizing. */
import { COMMANDS, FEW, flockstep, makeInput, parallel, run, xargs } from './items.ts';
import { THIS_BUILD, type Build } from './product.ts';
import { inScratch } from './scratch.ts';

const FULL = [FEW, COMMANDS[0].items, 10_000] as const;
const SHORT = [FEW, 30, 60] as const;

export interface WarmPart {
  /** The items of the three runs. */
  readonly sizes: readonly [number, number, number];
  /** Processor times in ms: of the shortest run, and for each further item of the two others. */
  readonly rows: readonly {
    readonly runBy: string;
    readonly startMs: number;
    readonly earlyMs: number;
    readonly warmMs: number;
  }[];
  readonly skipped: readonly string[];
}

export const benchWarm = (
  { short }: { readonly short: boolean },
  build: Build = THIS_BUILD,
): Promise<WarmPart> =>
  inScratch((scratch) => {
    const sizes = short ? SHORT : FULL;
    const [few, usual, many] = sizes;
    const fixture = { scratch, files: scratch, seen: scratch };
    for (const items of sizes) makeInput(fixture, items);
    const all = [xargs(2), parallel(2), flockstep(1, 2, build)].map((each) => ({
      ...each,
      why: each.refusal?.() ?? '',
    }));
    const rows = all
      .filter(({ why }) => why === '')
      .map((each) => {
        const [startMs = 0, usualMs = 0, manyMs = 0] = sizes.map(
          (items) => run(fixture, each, items).processorMs,
        );
        const earlyMs = (usualMs - startMs) / (usual - few);
        return { runBy: each.name, startMs, earlyMs, warmMs: (manyMs - usualMs) / (many - usual) };
      });
    const skipped = all.filter(({ why }) => why !== '').map(({ name, why }) => `${name}: ${why}`);
    return { sizes, rows, skipped };
  });
