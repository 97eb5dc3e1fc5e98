/** The Kafka controller: decides a partition's leader and its in-sync replica set (ISR). */
import { match } from "ts-pattern";
import { type Boot, type Core, type Input, type Output, output, refused } from "../../core.ts";
import { Group } from "../../parts/group.ts";
import { LastRecord } from "../../parts/last-record.ts";
import { aboutPeer, Timeouts } from "../../parts/timeouts.ts";
import { send } from "../../step.ts";
import type { Content, DiskRecord, KafkaTypes, Options, Partition, Roles } from "./values.ts";

export class Controller implements Core<KafkaTypes> {
  readonly #replicas: readonly number[];
  readonly #group: Group;
  readonly #timeout: number;
  readonly #timeouts = new Timeouts();
  readonly #log: LastRecord<DiskRecord>;
  #partition: Partition;

  constructor(boot: Boot<KafkaTypes>, { replicas }: Roles, { leader, timeout }: Options) {
    this.#replicas = replicas;
    this.#group = new Group(boot);
    this.#timeout = timeout;
    this.#log = new LastRecord(boot.records);
    const first = { leader: leader ?? Math.min(...replicas), epoch: 1, isr: replicas, version: 1 };
    const last = boot.records.at(-1);
    this.#partition = last?.kind === "partition" ? last : { kind: "partition", ...first };
  }

  get partition(): Partition {
    return this.#partition;
  }

  /** Records the first state too, so that other options cannot give its epoch another leader. */
  begin(): Output<KafkaTypes> {
    return output({ records: this.#partition.version === 1 ? [this.#partition] : [] });
  }

  take(input: Input<KafkaTypes>): Output<KafkaTypes> {
    return match(input)
      .returnType<Output<KafkaTypes>>()
      .with({ kind: "message" }, ({ message }) => this.#receive(message))
      .with({ kind: "timer" }, ({ name }) => {
        this.#timeouts.reset(name);
        return this.#elect(aboutPeer(name)[1]);
      })
      .with({ kind: "request" }, ({ id }) => output({ events: [refused(id, "not-replica")] }))
      .with({ kind: "link" }, (link) =>
        output(this.#group.link(link, () => send({ to: [link.peer], ...this.#partition }))),
      )
      .with({ kind: "flush" }, () => this.#flush())
      .with({ kind: "synced" }, () => output())
      .exhaustive();
  }

  view(): object {
    const { leader, epoch, isr } = this.#partition;
    return { role: "controller", leader, epoch, isr };
  }

  #receive(message: Content): Output<KafkaTypes> {
    const { leader, epoch, version } = this.#partition;
    if (message.kind === "restarted" && message.epoch === epoch) return this.#elect(leader);
    if (message.kind !== "alter-isr" || message.version !== version) return output();
    const isr = this.#replicas.filter((replica) => message.isr.includes(replica));
    return isr.includes(leader) ? this.#decide({ isr }) : output();
  }

  /** Elects a leader from the ISR only, since other replicas may lack acknowledged records. */
  #elect(leader: number): Output<KafkaTypes> {
    const { isr, epoch } = this.#partition;
    return isr.includes(leader) ? this.#decide({ leader, epoch: epoch + 1 }) : output();
  }

  #decide(change: Partial<Partition>): Output<KafkaTypes> {
    const version = this.#partition.version + 1;
    this.#partition = { ...this.#partition, ...change, version };
    const records = [this.#partition];
    const messages = [{ to: this.#replicas, ...this.#partition }];
    return output({ records, messages, checkpoint: this.#log.checkpointAfter(records) });
  }

  /** While the leader's link is down, a timer runs for the first in-sync replica that is up. */
  #flush(): Output<KafkaTypes> {
    const { leader, isr } = this.#partition;
    const next = this.#group.isUp(leader)
      ? undefined
      : isr.find((replica) => this.#group.isUp(replica));
    const wanted = next === undefined ? [] : [[`elect:${next}`, this.#timeout] as const];
    return output({ timers: this.#timeouts.update(wanted) });
  }
}
