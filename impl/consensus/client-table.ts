/**
 * Deduplication table: the number of the last applied request of each client. Assumes that a client
 * has at most one outstanding request.
 */
export class ClientTable {
  readonly #last: Map<number, number>;

  /** @param entries the (client, request number) pairs of a table to copy */
  constructor(entries: Iterable<readonly [client: number, number: number]> = []) {
    this.#last = new Map(entries);
  }

  get entries(): readonly (readonly [client: number, number: number])[] {
    return [...this.#last];
  }

  has(client: number, number: number): boolean {
    return number <= (this.#last.get(client) ?? 0);
  }

  /** Records a request. Returns true if it is new and must be applied, false for a duplicate. */
  add(client: number, number: number): boolean {
    if (this.has(client, number)) return false;
    this.#last.set(client, number);
    return true;
  }
}
