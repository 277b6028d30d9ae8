/** The secret with which the masters of a run authenticate their calls. */

export const CLUSTER_KEY_BYTES = { min: 32, max: 4096 } as const;

/** The bytes of the cluster key, or null when none is in use. */
export type ClusterKey = Uint8Array | null;
