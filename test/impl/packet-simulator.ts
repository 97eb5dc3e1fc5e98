/** A simulated network that drops, duplicates and delays packets, and can be partitioned. */
import type { Addressed } from "../../impl/step.ts";
import type { Prng } from "../fuzz/prng.ts";

/** The per-packet probability of each network fault. */
export interface PacketSimulatorOptions {
  readonly packetLossProbability: number;
  readonly packetDelayProbability: number;
  readonly packetReplayProbability: number;
}

interface Packet<Message> {
  readonly from: number;
  readonly to: number;
  readonly message: Message;
  readonly readyAt: number;
  readonly isLost: boolean;
}

/** A partition: packets from `some` to `others` are dropped; if symmetric, in both directions. */
interface Partition {
  readonly some: readonly number[];
  readonly others: readonly number[];
  readonly isSymmetric: boolean;
}

const NO_PARTITION: Partition = { some: [], others: [], isSymmetric: false };

export class PacketSimulator<Message extends Addressed> {
  readonly #prng: Prng;
  #inFlight: readonly Packet<Message>[] = [];
  #partition: Partition = NO_PARTITION;

  constructor(prng: Prng) {
    this.#prng = prng;
  }

  /** Partitions random sites, often a single leader, from all or some of the other sites. */
  partition(sites: readonly number[], leaders: readonly number[]): void {
    const prng = this.#prng;
    const isolatesLeader = leaders.length > 0 && prng.chance(0.5);
    const some = isolatesLeader ? [prng.pick(leaders)] : prng.some(sites, 0.4);
    const others = prng.some(
      sites.filter((site) => !some.includes(site)),
      prng.pick([0.5, 1]),
    );
    this.#partition = { some, others, isSymmetric: prng.chance(0.5) };
  }

  heal(): void {
    this.#partition = NO_PARTITION;
  }

  post(from: number, message: Message, now: number, networkOptions: PacketSimulatorOptions): void {
    for (const to of message.to) this.#post(from, to, message, now, networkOptions);
  }

  /**
   * Removes and returns the packets whose delay has elapsed; dropped ones have `arrives: false`.
   */
  takeReady(now: number): readonly (Packet<Message> & { readonly arrives: boolean })[] {
    const ready = this.#inFlight.filter((one) => one.readyAt <= now);
    this.#inFlight = this.#inFlight.filter((one) => one.readyAt > now);
    return ready.map((one) => ({ ...one, arrives: !one.isLost && !this.#isPartitioned(one) }));
  }

  #isPartitioned({ from, to }: Packet<Message>): boolean {
    const { some, others, isSymmetric } = this.#partition;
    const isBetween = (one: number, other: number) => some.includes(one) && others.includes(other);
    return isBetween(from, to) || (isSymmetric && isBetween(to, from));
  }

  #post(
    from: number,
    to: number,
    message: Message,
    now: number,
    networkOptions: PacketSimulatorOptions,
  ): void {
    const prng = this.#prng;
    const copies = prng.chance(networkOptions.packetReplayProbability) ? 2 : 1;
    for (let copy = 0; copy < copies; copy++) {
      const readyAt =
        now + 1 + prng.below(prng.chance(networkOptions.packetDelayProbability) ? 50 : 3);
      const isLost = prng.chance(networkOptions.packetLossProbability);
      this.#inFlight = [...this.#inFlight, { from, to, message, readyAt, isLost }];
    }
  }
}
