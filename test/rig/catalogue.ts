/**
 * Lists all rigs in the order in which they run. A rig is a real shared file system with two
 * clients, started on this machine (see rig.ts).
 */
import { accessSync, constants, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { spawnSync } from 'node:child_process';
import { delimiter, join } from 'node:path';
import { cephfs, cephfsQuickTick } from './systems/ceph.ts';
import { glusterfs } from './systems/glusterfs.ts';
import { moosefs, moosefsNoBsdLocks } from './systems/moosefs.ts';
import { nfs3, nfs3LocalLock, nfs3NoLock, nfs41, nfs42 } from './systems/nfs.ts';
import { smb, smbNoBrl } from './systems/smb.ts';
import {
  bindfs,
  bindfsNoLocks,
  cachingFuse,
  lyingFuse,
  oneLockFuse,
  overlayTwins,
} from './systems/stacked.ts';
import type { RigSpec } from './rig.ts';

export const RIGS: readonly RigSpec[] = [
  moosefs,
  nfs42,
  nfs41,
  nfs3,
  glusterfs,
  cephfs,
  cephfsQuickTick,
  bindfs,
  smb,
  moosefsNoBsdLocks,
  nfs3NoLock,
  nfs3LocalLock,
  bindfsNoLocks,
  cachingFuse,
  lyingFuse,
  oneLockFuse,
  overlayTwins,
  smbNoBrl,
];

export const rigNamed = (name: string): RigSpec | undefined =>
  RIGS.find((spec) => spec.name === name);

const isOnPath = (program: string): boolean =>
  `${process.env['PATH'] ?? ''}:/usr/sbin:/sbin`.split(delimiter).some((directory) => {
    try {
      accessSync(join(directory, program), constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });

/** Runs a rig in its own namespaces, so that everything it starts is destroyed when it exits. */
export const UNSHARE = [
  'unshare',
  ...['--mount', '--net', '--uts', '--ipc', '--pid', '--fork', '--kill-child', '--mount-proc'],
];

const BASICS = { unshare: 'util-linux', nsenter: 'util-linux', ip: 'iproute2', bash: 'bash' };

/**
 * Detects whether guest kernels crash on this CPU. User-mode Linux 6.1 cannot save the AMX
 * registers, and panics when it starts its first process.
 */
const guestsPanic = (): boolean => {
  if (!/\bamx_tile\b/.test(readFileSync('/proc/cpuinfo', 'utf8'))) return false;
  const directory = mkdtempSync(join(tmpdir(), 'flockstep-guest-'));
  const words = ['mem=64M', `uml_dir=${directory}`, 'rootfstype=hostfs', 'ro', 'init=/bin/true'];
  // Use setsid, because an exiting guest signals its whole process group.
  const { stdout } = spawnSync('setsid', ['linux.uml', ...words, 'con=null', 'con0=null,fd:1'], {
    encoding: 'utf8',
    timeout: 120_000,
  });
  rmSync(directory, { recursive: true, force: true });
  return stdout.includes('ptrace set fp regs failed');
};

/** Why a rig cannot be started on this machine; false when it can. */
export const reasonToSkip = (spec: RigSpec): string | false => {
  if (process.getuid?.() !== 0) return 'needs root';
  const missing = Object.entries({ ...BASICS, ...spec.programs }).filter(
    ([program]) => !isOnPath(program),
  );
  if (missing.length > 0)
    return missing.map(([program, name]) => `${program} is missing (package ${name})`).join(', ');
  const device = spec.devices.find((path) => !existsSync(path));
  if (device !== undefined) return `${device} is missing`;
  if ('linux.uml' in spec.programs && guestsPanic())
    return 'this user-mode Linux cannot run on a processor with AMX';
  const [program = '', ...rest] = UNSHARE;
  const tried = spawnSync(program, [...rest, 'true'], { encoding: 'utf8', timeout: 20_000 });
  return tried.status === 0 ? false : `no new namespaces here: ${tried.stderr.trim()}`;
};
