import { FlockstepError } from '../../base/errors/errors.ts';

/** Throws E_PLATFORM. A master needs /proc, which the commands that only read a job do not. */
export const requireLinux = (platform = process.platform): void => {
  if (platform !== 'linux')
    throw new FlockstepError(
      'E_PLATFORM',
      `flockstep runs jobs only on Linux, and this is ${platform}`,
    );
};
