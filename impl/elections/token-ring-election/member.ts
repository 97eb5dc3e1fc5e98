/**
 * A member of the ring election. Each method returns a frame and its receiver, or null. When its
 * successor is reported down, a member resends its last frame to the next position; that frame
 * supersedes all earlier ones.
 */
import { Natural, Schema as S, variant } from "../../codec.ts";

export const Frame = S.Union(
  variant("election", { members: S.Array(Natural) }),
  variant("coordinator", { leader: Natural, informed: S.Array(Natural) }),
);
export type Frame = typeof Frame.Type;

export interface Posting {
  readonly to: number;
  readonly frame: Frame;
}

export class Member {
  readonly #position: number;
  readonly #isDown: boolean[];
  #leader: number | null;
  #successor: number;
  #latest: Frame | null = null;

  constructor(position: number, size: number) {
    this.#position = position;
    this.#isDown = Array.from({ length: size }, () => false);
    this.#leader = size - 1;
    this.#successor = (position + 1) % size;
  }

  get leader(): number | null {
    return this.#leader;
  }

  get latest(): Frame | null {
    return this.#latest;
  }

  down(): readonly number[] {
    return [...this.#isDown.keys()].filter((position) => this.#isDown[position]);
  }

  /** Handles the failure detector's report that a ring member has crashed. */
  reportDown(position: number): Posting | null {
    if (position === this.#position || this.#isDown[position] !== false) return null;
    this.#isDown[position] = true;
    const isStranded = position === this.#successor;
    while (this.#isDown[this.#successor])
      this.#successor = (this.#successor + 1) % this.#isDown.length;
    if (position === this.#leader) return this.#elect();
    return isStranded && this.#latest !== null ? this.#post(this.#latest) : null;
  }

  receive(frame: Frame): Posting | null {
    if (frame.kind === "election") return this.#enrol(frame.members);
    if (frame.informed.includes(this.#position)) return null;
    return this.#follow(frame.leader, frame.informed);
  }

  #enrol(members: readonly number[]): Posting | null {
    return members.includes(this.#position)
      ? this.#follow(Math.max(...members), [])
      : this.#post({ kind: "election", members: [...members, this.#position] });
  }

  /**
   * Adopts and announces the leader, or starts a new election if that leader has already crashed.
   */
  #follow(leader: number, informed: readonly number[]): Posting {
    if (this.#isDown[leader]) return this.#elect();
    this.#leader = leader;
    return this.#post({ kind: "coordinator", leader, informed: [...informed, this.#position] });
  }

  #elect(): Posting {
    this.#leader = null;
    return this.#post({ kind: "election", members: [this.#position] });
  }

  #post(frame: Frame): Posting {
    this.#latest = frame;
    return { to: this.#successor, frame };
  }
}
