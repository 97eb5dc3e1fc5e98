/** The Kafka controller: decides a partition's leader and its in-sync replica set (ISR). */
import { NOTHING, type Step, send } from "../../step.ts";
import type { AlterIsr, Message, Partition } from "./values.ts";

export class Controller {
  readonly #replicas: readonly number[];
  #partition: Partition;

  /** @param partition the Kafka partition's latest state, stored where all brokers can read it */
  constructor(replicas: readonly number[], partition: Partition) {
    [this.#replicas, this.#partition] = [replicas, partition];
  }

  get partition(): Partition {
    return this.#partition;
  }

  /** Sends a Kafka partition's state to all replicas, as a new controller does after failover. */
  announce(): Step<Message> {
    return send({ to: this.#replicas, kind: "partition", ...this.#partition });
  }

  /** Elects a leader from the ISR only, since other replicas may lack acknowledged records. */
  elect(leader: number): Step<Message> {
    const { isr, epoch } = this.#partition;
    return isr.includes(leader) ? this.#decide({ leader, epoch: epoch + 1 }) : NOTHING;
  }

  /** Applies a leader's change to the in-sync replica set, unless based on a stale version. */
  alterIsr({ isr, version }: AlterIsr): Step<Message> {
    return version === this.#partition.version ? this.#decide({ isr }) : NOTHING;
  }

  #decide(change: Partial<Partition>): Step<Message> {
    const version = this.#partition.version + 1;
    this.#partition = { ...this.#partition, ...change, version };
    return this.announce();
  }
}
