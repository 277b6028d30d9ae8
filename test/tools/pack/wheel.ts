/**
 * Writes flockstep-VERSION-py3-none-PLATFORM.whl: the Python package, with the standalone runtime
 * in its `_runtime` directory. The output is reproducible for the same sources and Node binary.
 *
 *   npm run pack:wheel [-- DIRECTORY]
 */
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { machine } from 'node:os';
import { join } from 'node:path';
import type { Requirements } from './binaries.ts';
import { runPacker } from './packer.ts';
import { platformTag } from './platform-tag.ts';
import { addRuntime, MANIFEST, PROJECT, whyNodeIsLocal } from './runtime.ts';
import { zipOf, type Entry } from './zip.ts';

const NAME = `flockstep-${MANIFEST.version}`;
const INFO = `${NAME}.dist-info`;

/** pip preserves an entry's executable bit only if its mode marks it as a regular file. */
const MODE = { plain: 0o100644, executable: 0o100755 } as const;

/** A wheel has no symbolic links, so a link becomes a copy. */
const entriesBelow = (folder: string, prefix: string): Entry[] =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .toSorted()
    .flatMap((name) => {
      const path = join(folder, name);
      const stats = statSync(path);
      if (!stats.isFile()) return [];
      const mode = (stats.mode & 0o100) === 0 ? MODE.plain : MODE.executable;
      return [{ name: join(prefix, name), content: readFileSync(path), mode }];
    });

const infoFile = (name: string, lines: readonly string[]): Entry => ({
  name: `${INFO}/${name}`,
  content: Buffer.from(lines.map((line) => `${line}\n`).join('')),
  mode: MODE.plain,
});

const tagOf = (requirements: Requirements): string =>
  whyNodeIsLocal(requirements) === null
    ? `py3-none-${platformTag(requirements, machine())}`
    : `py3-none-linux_${machine()}`;

const metadata = (licences: readonly string[]): string[] => [
  'Metadata-Version: 2.4',
  'Name: flockstep',
  `Version: ${MANIFEST.version}`,
  `Summary: ${MANIFEST.description}`,
  `License: ${MANIFEST.license}; the bundled Node and libraries have their own licences`,
  ...licences.map((name) => `License-File: ${name}`),
  'Classifier: Operating System :: POSIX :: Linux',
  'Classifier: Typing :: Typed',
  'Requires-Python: >=3.9',
  'Requires-Dist: cloudpickle>=2.0',
  'Description-Content-Type: text/markdown',
  '',
  readFileSync(join(PROJECT, 'README.md'), 'utf8'),
];

const recordLine = ({ name, content }: Entry): string => {
  const cell = /[",]/.test(name) ? `"${name.replaceAll('"', '""')}"` : name;
  return `${cell},sha256=${createHash('sha256').update(content).digest('base64url')},${content.length}`;
};

const write = (path: string, staging: string, requirements: Requirements): void => {
  const why = whyNodeIsLocal(requirements);
  if (why !== null) console.error(`${why}, so the wheel starts that Node and has no copy of it`);
  addRuntime(staging, requirements);
  const licences = join(staging, 'licenses');
  const sources = entriesBelow(join(PROJECT, 'src/python/flockstep'), 'flockstep');
  const entries = [
    ...sources.filter(({ name }) =>
      /(\.pyi?|\.json|\/(py\.typed|mpiexec|mpirun|METADATA))$/.test(name),
    ),
    ...entriesBelow(staging, 'flockstep/_runtime'),
    ...entriesBelow(join(staging, 'share/man'), `${NAME}.data/data/share/man`),
    ...entriesBelow(licences, `${INFO}/licenses`),
    infoFile('METADATA', metadata(readdirSync(licences).toSorted())),
    infoFile('WHEEL', [
      'Wheel-Version: 1.0',
      `Generator: flockstep ${MANIFEST.version}`,
      'Root-Is-Purelib: false',
      `Tag: ${tagOf(requirements)}`,
    ]),
    infoFile('entry_points.txt', ['[console_scripts]', 'flockstep = flockstep.__main__:main']),
  ];
  entries.push(infoFile('RECORD', [...entries.map(recordLine), `${INFO}/RECORD,,`]));
  writeFileSync(path, zipOf(entries));
};

runPacker('pack:wheel', {
  fileName: (requirements) => `${NAME}-${tagOf(requirements)}.whl`,
  write,
});
