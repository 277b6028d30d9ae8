import { FlockstepError } from '../../base/errors/errors.ts';

/**
 * Throws E_PLATFORM on any system other than Linux. Masters need /proc; read-only commands do not.
 */
export const requireLinux = (platform = process.platform): void => {
  if (platform !== 'linux')
    throw new FlockstepError(
      'E_PLATFORM',
      `jobs can run only on Linux, but this host's platform is "${platform}"`,
    );
};
