/**
 * The procedures used by the call benchmarks. `bench.echo` has no side effects, and `bench.add`
 * records its effect in the journal.
 */
import { defineProcedure } from 'flockstep';

const NUMBER = {
  type: 'object',
  additionalProperties: false,
  required: ['value'],
  properties: { value: { type: 'integer' } },
} as const;

export const procedures = [
  await defineProcedure({
    name: 'bench.echo',
    effect: 'none',
    arguments: NUMBER,
    result: NUMBER,
    run: async (args) => ({ ok: true, result: args }),
  }),
  await defineProcedure({
    name: 'bench.add',
    effect: 'journal',
    arguments: NUMBER,
    result: NUMBER,
    initialState: 0,
    decide: (state, args) => ({
      outcome: {
        ok: true,
        result: { value: (state as number) + (args as typeof args & { value: number }).value },
      },
      effect: args,
    }),
    reduce: (state, effect) => (state as number) + (effect as { value: number }).value,
  }),
];
