/** Runs a PBFT replica's state transfers: one fetch at a time, from one replica until it fails. */
import type { AtSlot, Fetched, Message } from "./messages.ts";
import { StateTransfer, type Transferred } from "./state-transfer.ts";

/** The ticks after which another replica is asked. */
const PATIENCE = 4;

export class Fetcher {
  readonly #sources: readonly number[];
  #transfer: StateTransfer | null = null;
  #source = 0;
  #isDue = false;
  /** The ticks since the transfer's last progress, and after how many it is given up. */
  #idle = 0;
  #idleMax: number;

  constructor(sources: readonly number[]) {
    this.#sources = sources;
    this.#idleMax = PATIENCE * sources.length;
  }

  tick(): void {
    if (this.#transfer === null || ++this.#idle % PATIENCE !== 0) return;
    this.#source = (this.#source + 1) % this.#sources.length;
    this.#isDue = true;
  }

  /** Returns the state once it is complete. */
  receive(fetched: Fetched): Transferred | null {
    if (this.#transfer?.receive(fetched) !== true) return null;
    [this.#idle, this.#isDue] = [0, true];
    const { result } = this.#transfer;
    if (result !== null) [this.#transfer, this.#idleMax] = [null, PATIENCE * this.#sources.length];
    return result;
  }

  /**
   * Returns the fetch that is due, if any. A transfer keeps its checkpoint while later ones become
   * stable, or it might never end; unless nobody answers, since all may have discarded that one.
   */
  next(missing: AtSlot, executed: number): readonly Message[] {
    if (this.#idle >= this.#idleMax && this.#transfer?.target.slot !== missing.slot)
      [this.#transfer, this.#idleMax] = [null, 2 * this.#idleMax];
    if (this.#transfer === null)
      [this.#transfer, this.#idle, this.#isDue] = [new StateTransfer(missing, executed), 0, true];
    if (!this.#isDue) return [];
    this.#isDue = false;
    return [{ to: [this.#sources[this.#source]!], ...this.#transfer.next }];
  }
}
