/**
 * The Chang-Roberts election (CACM 22, 1979) without I/O: one station of a unidirectional ring. The
 * smallest id among the initiators wins.
 *
 * Each method returns the id that the host must forward to the next station, or `null`. The host
 * must start the station before it delivers any message.
 */
export class Station {
  readonly #own: number;
  readonly #initiates: boolean;
  #isAwake = false;
  /** Whether this node is still a candidate for leader: it sent its id and has seen no smaller. */
  #isCandidate = false;
  #isElected = false;

  constructor(own: number, initiates: boolean) {
    this.#own = own;
    this.#initiates = initiates;
  }

  get initiates(): boolean {
    return this.#initiates;
  }

  get isAwake(): boolean {
    return this.#isAwake;
  }

  get isCandidate(): boolean {
    return this.#isCandidate;
  }

  get isElected(): boolean {
    return this.#isElected;
  }

  start(): number | null {
    if (this.#isAwake) return null;
    this.#isAwake = true;
    this.#isCandidate = this.#initiates;
    return this.#initiates ? this.#own : null;
  }

  receive(id: number): number | null {
    // An elected leader drops the losing ids that are still circulating.
    if (!this.#isAwake || this.#isElected) return null;
    if (!this.#isCandidate) return id;
    if (id > this.#own) return null;
    this.#isCandidate = false;
    this.#isElected = id === this.#own;
    return this.#isElected ? null : id;
  }
}
