/**
 * Writes flockstep-VERSION-linux-ARCH.tar.gz: the package with its dependencies, the compiled addon
 * and the Node that runs this program.
 *
 *   npm run pack:standalone [-- DIRECTORY]
 */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { addRuntime, MANIFEST, whyNodeIsLocal } from './runtime.ts';
import { runPacker } from './packer.ts';

const NAME = `flockstep-${MANIFEST.version}-linux-${process.arch}`;

/** Every user can read the files, whatever the umask of the user who packs them. */
const TAR_OPTIONS = [
  '--owner=0',
  '--group=0',
  '--numeric-owner',
  '--mode=go-w,a+rX',
  '--sort=name',
];

runPacker('pack:standalone', {
  fileName: () => `${NAME}.tar.gz`,
  write: (path, staging, requirements) => {
    const why = whyNodeIsLocal(requirements);
    if (why !== null)
      throw new Error(`${why}; use an official build of Node, which includes its libraries`);
    addRuntime(join(staging, NAME), requirements);
    execFileSync('tar', [...TAR_OPTIONS, '-czf', path, '-C', staging, NAME], { stdio: 'pipe' });
  },
});
