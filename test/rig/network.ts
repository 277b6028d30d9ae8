/**
 * Sets up the network of a rig (a test file system; see rig.ts). Servers listen on a bridge in the
 * rig's private network namespace, and each client has its own namespace. Nothing is reachable from
 * outside.
 */
import { createSocket } from 'node:dgram';
import { run } from './processes.ts';

export const SERVER = '10.231.0.1';
export const CLIENT_NAMES = ['a', 'b'] as const;
const BRIDGE = 'br0';

const bridge = (): void => {
  run('ip', 'link', 'set', 'lo', 'up');
  run('ip', 'link', 'add', BRIDGE, 'type', 'bridge', 'forward_delay', '0');
  run('ip', 'addr', 'add', `${SERVER}/24`, 'dev', BRIDGE);
  run('ip', 'link', 'set', BRIDGE, 'up');
};

/**
 * Creates the network for clients that run on the host kernel: namespaces `a` and `b`, with the
 * addresses 10.231.0.11 and 10.231.0.12.
 */
export const networkOfProcesses = (): void => {
  bridge();
  for (const [index, name] of CLIENT_NAMES.entries()) {
    run('ip', 'netns', 'add', name);
    run('ip', '-n', name, 'link', 'set', 'lo', 'up');
    const ends = [`v${name}`, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', name];
    run('ip', 'link', 'add', ...ends);
    run('ip', 'link', 'set', `v${name}`, 'master', BRIDGE, 'up');
    run('ip', '-n', name, 'addr', 'add', `10.231.0.${11 + index}/24`, 'dev', 'eth0');
    run('ip', '-n', name, 'link', 'set', 'eth0', 'up');
  }
};

/**
 * Disables segmentation and checksum offloading. Guest kernels drop frames that rely on it, and
 * each lost frame delays the sender by 200 ms.
 */
const cutHere = (device: string): void => {
  const offloads = ['tso', 'gso', 'gro', 'sg', 'tx'].flatMap((name) => [name, 'off']);
  run('ethtool', '-K', device, ...offloads);
};

const BROADCAST = '10.231.0.255';
const DISCARD_PORT = 9;
const REMINDER_MS = 4;

/**
 * Broadcasts an empty packet every few milliseconds. A guest occasionally misses a frame's
 * interrupt (about once in 300 round trips), and then processes that frame only when another
 * arrives. Without the broadcast, it would wait 200 ms for the retransmission.
 */
const remindGuests = (): void => {
  const socket = createSocket('udp4');
  socket.on('error', () => undefined);
  socket.bind(0, SERVER, () => socket.setBroadcast(true));
  socket.unref();
  setInterval(() => socket.send('', DISCARD_PORT, BROADCAST), REMINDER_MS).unref();
};

/** Creates the network for guest kernels, with a tap device `t<name>` on the bridge for each. */
export const networkOfGuests = (names: readonly string[]): void => {
  bridge();
  cutHere(BRIDGE);
  for (const name of names) {
    run('ip', 'tuntap', 'add', 'dev', `t${name}`, 'mode', 'tap');
    cutHere(`t${name}`);
    run('ip', 'link', 'set', `t${name}`, 'master', BRIDGE, 'up');
  }
  remindGuests();
};

/**
 * `cut` detaches a port from the bridge, and `heal` reattaches it. The link stays up, because a
 * guest's driver does not recover from a link going down.
 */
export const cut = (port: string): void => void run('ip', 'link', 'set', port, 'nomaster');
export const heal = (port: string): void => void run('ip', 'link', 'set', port, 'master', BRIDGE);
