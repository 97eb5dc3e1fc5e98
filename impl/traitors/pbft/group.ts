/** The parameters that all replicas of PBFT share, and what follows from them. */

export interface Group {
  /** The number of replicas. They are numbered from 0; clients have the numbers after them. */
  readonly replicas: number;
  /** PBFT's f, the maximum number of faulty replicas. Progress needs it below a third of all. */
  readonly faulty: number;
  /** The distance between PBFT's low water mark (stable checkpoint) and its high water mark. */
  readonly window: number;
  /** PBFT's checkpoint interval, in sequence numbers. */
  readonly interval: number;
  /** The maximum total length of the client operations in one batch of requests. */
  readonly batchLengthMax: number;
  /** The characters of log between two snapshots of a small state. */
  readonly snapshotAfter: number;
}

/** Whether `count` is a Byzantine quorum: any two sets of that size share a correct replica. */
export const isQuorum = (count: number, { replicas, faulty }: Group): boolean =>
  2 * count > replicas + faulty;

/** Returns the numbers of all replicas. */
export const sitesOf = ({ replicas }: Group): readonly number[] =>
  Array.from({ length: replicas }, (_, site) => site);

export const othersOf = (self: number, group: Group): readonly number[] =>
  sitesOf(group).filter((site) => site !== self);

export const primaryOf = (view: number, { replicas }: Group): number => view % replicas;
