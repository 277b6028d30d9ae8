/** The platform tag of a wheel, by which pip decides whether its programs run on a host (PEP 600). */
import type { Requirements } from './binaries.ts';

/** The wheel assumes that a host has glibc and these libraries, and no others. */
const ASSUMED_LIBRARY = /^lib(stdc\+\+\.so\.6|gcc_s\.so\.1)$/;

/**
 * The minimum libstdc++ version on distributions with each glibc version, according to auditwheel's
 * policy.
 */
const BASELINES = [
  { glibc: '2.17', glibcxx: '3.4.19' },
  { glibc: '2.24', glibcxx: '3.4.22' },
  { glibc: '2.28', glibcxx: '3.4.24' },
  { glibc: '2.31', glibcxx: '3.4.28' },
  { glibc: '2.34', glibcxx: '3.4.29' },
  { glibc: '2.35', glibcxx: '3.4.30' },
  { glibc: '2.39', glibcxx: '3.4.33' },
];

const isNewer = (version: string, other: string): boolean =>
  version.localeCompare(other, 'en', { numeric: true }) > 0;

/**
 * `machine` is the output of `uname -m`. Falls back to the plain `linux` tag, which does not claim
 * portability.
 */
export const platformTag = (
  { glibc, glibcxx, libraries }: Requirements,
  machine: string,
): string => {
  const baseline = BASELINES.find((each) => !isNewer(glibcxx ?? '0', each.glibcxx));
  const isPortable = libraries.every((name) => ASSUMED_LIBRARY.test(name));
  if (glibc === null || baseline === undefined || !isPortable) return `linux_${machine}`;
  const oldest = isNewer(glibc, baseline.glibc) ? glibc : baseline.glibc;
  return `manylinux_${oldest.replace('.', '_')}_${machine}`;
};
