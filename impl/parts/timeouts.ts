/** Timers that follow from a node's state, such as one for each peer that it waits for. */
import { after, type Timer } from "../core.ts";

/** A timer about a peer is named `KIND:PEER`. */
export const aboutPeer = (name: string): readonly [kind: string, peer: number] => {
  const [kind = "", peer] = name.split(":");
  return [kind, Number(peer)];
};

export class Timeouts {
  #running = new Set<string>();

  /** Lets a timer that has fired, or that is to start again, be set by the next `update`. */
  reset(name: string): void {
    this.#running.delete(name);
  }

  /** Sets the wanted timers that are not running, and cancels those that are no longer wanted. */
  update(wanted: readonly (readonly [name: string, milliseconds: number])[]): readonly Timer[] {
    const before = this.#running;
    this.#running = new Set(wanted.map(([name]) => name));
    const begun = wanted.filter(([name]) => !before.delete(name));
    return [
      ...begun.map(([name, milliseconds]) => after(name, milliseconds)),
      ...Array.from(before, (name) => ({ name, after: null })),
    ];
  }
}
