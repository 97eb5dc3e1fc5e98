/** A station of the Chang-Roberts election. Each method returns the id to forward, or null. */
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

  get phase(): "asleep" | "candidate" | "lost" | "leader" {
    if (!this.#isAwake) return "asleep";
    if (this.#isElected) return "leader";
    return this.#isCandidate ? "candidate" : "lost";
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
