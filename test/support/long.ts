/**
 * Whether tests run in their long, more thorough form. `npm run test:all` sets
 * FLOCKSTEP_TEST_LONG=1.
 */
export const isLong = process.env['FLOCKSTEP_TEST_LONG'] === '1';

/**
 * A test size, such as a number of seeds: the environment variable `variable` if it is set, and
 * otherwise `short` or `long`, depending on the form.
 */
export const amount = (variable: string, short: number, long: number): number =>
  Number(process.env[variable] ?? (isLong ? long : short));

/** Additional variants of a test case, which run only in the long form. */
export const inLongForm = <const T>(...variants: T[]): T[] => (isLong ? variants : []);

/** The `skip` option of a test that has no short form. .ci/expected-skips.txt lists this reason. */
export const skipUnlessLong = !isLong && 'runs only in the long form';
