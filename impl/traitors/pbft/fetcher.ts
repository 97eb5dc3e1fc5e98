/** Runs a PBFT replica's state transfers: one fetch at a time, from one replica until it fails. */
import type { AtSlot, Fetched, Message } from "./messages.ts";
import { StateTransfer, type Transferred } from "./state-transfer.ts";

/** The ticks without progress after which the fetch goes to another replica. */
const TICKS_PER_SOURCE = 4;

export class Fetcher {
  readonly #sources: readonly number[];
  #transfer: StateTransfer | null = null;
  #source = 0;
  #isDue = false;
  /** The ticks since the transfer's last progress, and after how many it is abandoned. */
  #idle = 0;
  #idleMax: number;

  constructor(sources: readonly number[]) {
    this.#sources = sources;
    this.#idleMax = TICKS_PER_SOURCE * sources.length;
  }

  tick(): void {
    if (this.#transfer === null || ++this.#idle % TICKS_PER_SOURCE !== 0) return;
    this.#source = (this.#source + 1) % this.#sources.length;
    this.#isDue = true;
  }

  /** Takes the response to a fetch. Returns the transferred state once it is complete. */
  receive(fetched: Fetched): Transferred | null {
    if (this.#transfer?.receive(fetched) !== true) return null;

    this.#idle = 0;
    this.#isDue = true;
    const { result } = this.#transfer;
    if (result !== null) {
      this.#transfer = null;
      this.#idleMax = TICKS_PER_SOURCE * this.#sources.length;
    }
    return result;
  }

  /**
   * Returns the fetch that is due, if any. A transfer keeps its checkpoint while later ones become
   * stable, or it might never end. It moves on only if no replica responds, since all may have
   * discarded that checkpoint.
   */
  next(missing: AtSlot, executed: number): readonly Message[] {
    if (this.#idle >= this.#idleMax && this.#transfer?.target.slot !== missing.slot) {
      this.#transfer = null;
      this.#idleMax *= 2;
    }
    if (this.#transfer === null) {
      this.#transfer = new StateTransfer(missing, executed);
      this.#idle = 0;
      this.#isDue = true;
    }

    if (!this.#isDue) return [];
    this.#isDue = false;
    return [{ to: [this.#sources[this.#source]!], ...this.#transfer.next }];
  }
}
