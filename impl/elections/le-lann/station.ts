/**
 * A station of Le Lann's election. Each method returns the ids to forward, in order. Ids that
 * arrive before the station starts are buffered; ids that arrive after its own has returned are
 * dropped.
 */
export class Station {
  readonly #own: number;
  readonly #backlog: number[] = [];
  #greatest: number;
  #laps: "none" | "one" | "over" = "none";

  constructor(own: number) {
    this.#own = own;
    this.#greatest = own;
  }

  get isAwake(): boolean {
    return this.#laps !== "none";
  }

  /** Whether this node's own id has returned to it, so that it has seen every id on the ring. */
  get isDone(): boolean {
    return this.#laps === "over";
  }

  get isBeaten(): boolean {
    return this.#greatest > this.#own;
  }

  get phase(): "asleep" | "candidate" | "beaten" | "lost" | "leader" {
    if (!this.isAwake) return "asleep";
    if (this.isDone) return this.isBeaten ? "lost" : "leader";
    return this.isBeaten ? "beaten" : "candidate";
  }

  get backlog(): readonly number[] {
    return [...this.#backlog];
  }

  start(): readonly number[] {
    if (this.isAwake) return [];
    this.#laps = "one";
    return [this.#own, ...this.#backlog.splice(0).flatMap((id) => this.receive(id))];
  }

  receive(id: number): readonly number[] {
    if (!this.isAwake && !this.#backlog.includes(id)) this.#backlog.push(id);
    if (this.#laps !== "one") return [];
    if (id === this.#own) {
      this.#laps = "over";
      return [];
    }
    this.#greatest = Math.max(this.#greatest, id);
    return [id];
  }
}
