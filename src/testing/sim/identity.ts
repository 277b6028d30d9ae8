/**
 * Client identities in a simulated world. All processes of one client observe the same identity.
 */
import type { ClientIdentity, IdentityPort } from '../../base/ports/identity.ts';

/** One simulated host with one mount of the shared file system. */
export class SimulatedClient {
  readonly index: number;
  /**
   * Whether stored records mark this client's identity as simulated. Set it to false to test the
   * behaviour with a real identity.
   */
  readonly synthetic: boolean;
  private boots = 1;
  private mounts = 1;

  constructor(index: number, options: { synthetic: boolean }) {
    this.index = index;
    this.synthetic = options.synthetic;
  }

  /** The mount's st_dev, which is meaningful only on this client. */
  get device(): string {
    return String(100 * (this.index + 1) + this.mounts);
  }

  get identity(): string {
    return `simulated:host-${this.index}:boot-${this.boots}:mount-${this.mounts}`;
  }

  remount(): void {
    this.mounts += 1;
  }

  reboot(): void {
    this.boots += 1;
    this.mounts += 1;
  }
}

/**
 * The host and mount that a simulated process observes.
 *
 * @internal `SimulatedWorld` builds it for each master; a test uses `master.ports`.
 */
export class SimulatedIdentity implements IdentityPort {
  private readonly client: SimulatedClient;
  private readonly pid: number;

  constructor(client: SimulatedClient, pid: number) {
    this.client = client;
    this.pid = pid;
  }

  observe(): ClientIdentity {
    return {
      client: this.client.identity,
      synthetic: this.client.synthetic,
      host: `host-${this.client.index}`,
      pid: this.pid,
      kernel: 'simulated',
      mount: { type: 'simulated', source: 'server:/export', options: 'rw' },
    };
  }
}
