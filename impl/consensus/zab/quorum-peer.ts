/**
 * Chooses a ZAB server's role, as ZooKeeper's `QuorumPeer` does: it runs Fast Leader Election, and
 * runs it again when a follower loses its leader or a leader its quorum. ZAB is safe whatever it
 * decides.
 */
import { after } from "../../core.ts";
import { Elector, type Reaction } from "../../elections/fast-leader-election/elector.ts";
import type { Notification } from "../../elections/fast-leader-election/values.ts";
import { Quorums } from "../../elections/quorums.ts";
import type { Leadership } from "./leadership.ts";
import type { ZabOptions } from "./options.ts";
import type { Content, Effects } from "./values.ts";
import type { Zab } from "./zab.ts";

export class QuorumPeer {
  readonly #zab: Zab;
  readonly #elector: Elector;
  readonly #heartbeat: number;
  /** ZooKeeper's `syncLimit`, in ticks. Before the broadcast phase it is doubled (`initLimit`). */
  readonly #limit: number;
  readonly #emit: (effects: Effects) => void;
  /** The clock. It counts timers, so that a pause of this process is not a silence of its peers. */
  #tick = 0;
  #electedAt = 0;
  /** The tick of each peer's last message of ZAB. */
  readonly #heardAt = new Map<number, number>();

  constructor(
    self: number,
    servers: readonly number[],
    zab: Zab,
    { heartbeat, electionTimeout }: ZabOptions,
    emit: (effects: Effects) => void,
  ) {
    const quorums = new Quorums(new Map(servers.map((site) => [site, { weight: 1, group: 0 }])));
    const waits = { finalizeWait: 2 * heartbeat, retryMax: electionTimeout };
    this.#elector = new Elector(self, quorums, waits);
    this.#zab = zab;
    this.#heartbeat = heartbeat;
    this.#emit = emit;
    this.#limit = Math.ceil(electionTimeout / heartbeat);
    emit({ timers: [after("tick", heartbeat)] });
  }

  /** Starts an election if the server has no role. Call it after every input. */
  resume(): void {
    if (this.#zab.role !== null || this.#elector.state === "looking") return;
    const { currentEpoch, history } = this.#zab.ledger;
    this.#emit(this.#elector.look({ epoch: currentEpoch, zxid: history.last }));
  }

  fire(timer: string): void {
    if (timer === "election") this.#elect(() => this.#elector.elapse());
    if (timer !== "tick") return;
    this.#tick++;
    this.#emit({ timers: [after("tick", this.#heartbeat)] });
    const { leadership, following } = this.#zab;
    if (leadership !== null) this.#supervise(leadership);
    if (following !== null && this.#isSilent(following.leader, following.stage === "broadcast"))
      this.#zab.resign();
  }

  /** Call it after ZAB has dropped its connection to this peer. */
  link(peer: number, up: boolean): void {
    this.#checkQuorum();
    if (up && this.#elector.state === "looking") this.#emit(this.#elector.notify([peer]));
  }

  notify(from: number, notification: Notification): void {
    const { following } = this.#zab;
    if (following?.leader === from && this.#hasAbdicated(from, notification)) this.#zab.resign();
    if (notification.state === "looking") {
      this.#zab.disconnect(from);
      this.#checkQuorum();
    }
    this.resume();
    if ((this.#zab.leadership ?? this.#zab.following)?.stage === "broadcast")
      this.#elector.establish(this.#zab.ledger.currentEpoch);
    this.#elect(() => this.#elector.receive(from, notification));
  }

  /** Notes a message of ZAB, and returns whether ZAB should take it. */
  admits(from: number, message: Content): boolean {
    const zab = this.#zab;
    this.#heardAt.set(from, this.#tick);
    if (message.kind === "leading") {
      // The leader was elected after this follower had connected, or has evicted it.
      if (zab.following?.leader === from) zab.follow(from);
      return false;
    }
    const epoch = zab.leadership?.epoch ?? Infinity;
    if (message.kind !== "follower-info" || message.acceptedEpoch <= epoch) return true;
    // That server can never accept this epoch. The next one must exceed its own.
    zab.resign();
    zab.ledger.accept(message.acceptedEpoch);
    return false;
  }

  /** Takes the role that the elector chooses, if this step ends the election. */
  #elect(step: () => Reaction): void {
    const wasLooking = this.#elector.state === "looking";
    this.#emit(step());
    const { state, leader } = this.#elector;
    if (!wasLooking || leader === null) return;
    this.#electedAt = this.#tick;
    if (state === "leading") this.#zab.lead();
    else this.#zab.follow(leader);
  }

  /** A leader that is still in the election that chose it is only slower than its follower. */
  #hasAbdicated(leader: number, { state, round, vote }: Notification): boolean {
    const hasLed = this.#zab.following?.stage !== "discovery";
    const isLookingAgain = state === "looking" && (hasLed || round > this.#elector.round);
    return isLookingAgain || (vote.leader !== leader && round >= this.#elector.round);
  }

  #supervise(leadership: Leadership): void {
    for (const [site, { last, isReady }] of leadership.learners)
      if (last !== null && this.#isSilent(site, isReady)) leadership.evict(site);
    leadership.ping();
    const isLate = this.#tick - this.#electedAt > 2 * this.#limit;
    if (leadership.stage === "discovery" && isLate) this.#zab.resign();
    this.#checkQuorum();
  }

  #checkQuorum(): void {
    const { leadership } = this.#zab;
    if (leadership?.hasQuorum === false && leadership.stage !== "discovery") this.#zab.resign();
  }

  #isSilent(peer: number, isSynchronized: boolean): boolean {
    const since = Math.max(this.#electedAt, this.#heardAt.get(peer) ?? 0);
    return this.#tick - since > (isSynchronized ? 1 : 2) * this.#limit;
  }
}
