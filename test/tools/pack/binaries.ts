/** Determines which shared libraries and versions a compiled program needs on its host. */
import { execFileSync } from 'node:child_process';

export interface Requirements {
  /** Shared libraries other than those of glibc. */
  readonly libraries: readonly string[];
  /** The oldest usable glibc, such as 2.28; null if the programs use another C library. */
  readonly glibc: string | null;
  /** The symbol version that libstdc++ must provide, such as 3.4.21. */
  readonly glibcxx: string | null;
}

const GLIBC_LIBRARY = /^(lib(c|m|dl|pthread|rt|util)\.so|ld-linux|ld64\.so)/;

/** The newest of the symbol versions `PREFIX_x.y` in the output of readelf. */
export const newestVersion = (text: string, prefix: string): string | null =>
  [...text.matchAll(new RegExp(`Name: ${prefix}_([0-9.]+)`, 'g'))]
    .map(([, version = '']) => version)
    .toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }))
    .at(-1) ?? null;

export const requirementsOf = (paths: readonly string[]): Requirements => {
  const text = execFileSync('readelf', ['--wide', '--dynamic', '--version-info', ...paths], {
    encoding: 'utf8',
    env: { ...process.env, LC_ALL: 'C' },
    maxBuffer: 64 * 1024 * 1024,
  });
  const needed = [...text.matchAll(/\(NEEDED\).*\[(.+)\]/g)].map(([, name = '']) => name);
  return {
    libraries: [...new Set(needed)].filter((name) => !GLIBC_LIBRARY.test(name)).toSorted(),
    glibc: newestVersion(text, 'GLIBC'),
    glibcxx: newestVersion(text, 'GLIBCXX'),
  };
};
