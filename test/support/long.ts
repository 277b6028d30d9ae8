/** The long form of tests: `npm run test:all` sets FLOCKSTEP_TEST_LONG=1. */
export const isLong = process.env['FLOCKSTEP_TEST_LONG'] === '1';

/** How much of something a test takes: `variable` of the environment says it, or else the form. */
export const amount = (variable: string, short: number, long: number): number =>
  Number(process.env[variable] ?? (isLong ? long : short));

/** Further variants of a case that the short form has. */
export const inLongForm = <const T>(...variants: T[]): T[] => (isLong ? variants : []);

/** The `skip` option of a test that has no short form. .ci/expected-skips.txt lists this reason. */
export const skipUnlessLong = !isLong && 'runs only in the long form';
