/** A log of this many records is replaced by its last. */
const RECORDS_MAX = 64;

/** Keeps a log short of which only the last record counts. */
export class LastRecord<Record> {
  #count: number;

  constructor(log: readonly Record[]) {
    this.#count = log.length;
  }

  /** Counts the records of an output, and returns its `checkpoint` if one is due. */
  checkpointAfter(records: readonly Record[]): readonly Record[] | undefined {
    this.#count += records.length;
    if (records.length === 0 || this.#count < RECORDS_MAX) return undefined;
    this.#count = 1;
    return records.slice(-1);
  }
}
