/**
 * How many members of a view share this master's file system client, as the members have agreed.
 */
export interface Reach {
  /** Members on this master's client, itself included. */
  readonly here: number;
  /** Members on other clients, which do not share this kernel's page cache. */
  readonly elsewhere: number;
}
