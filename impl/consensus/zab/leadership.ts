/** The leader role of a ZAB server: discovery, synchronization and broadcast. */
import { reachedByMajority } from "../majority.ts";
import type { Ledger } from "./ledger.ts";
import {
  type LearnerMessage,
  epochOf,
  type Message,
  type Transaction,
  zxidOf,
  type Zxid,
} from "./values.ts";

/**
 * A ZAB leader's state for one follower connection. It is replaced when the follower reconnects.
 */
export interface Learner {
  readonly acceptedEpoch: number;
  /** The last transaction id known to be on the follower; null until it acks the new epoch. */
  readonly last: Zxid | null;
  /** Whether a follower's ack of the new epoch counts for the quorum: only its first one does. */
  readonly isCounted: boolean;
  /** Whether a follower has acknowledged ZAB's NEWLEADER, and so the epoch's initial history. */
  readonly isReady: boolean;
}

type Stage = "discovery" | "synchronization" | "broadcast";
type AckEpoch = Extract<LearnerMessage, { readonly kind: "epoch-accepted" }>;

export class Leadership {
  readonly #self: number;
  readonly #servers: readonly number[];
  readonly #ledger: Ledger;
  readonly #learners = new Map<number, Learner>();
  /** The new epoch; null until a quorum has reported its accepted epochs. */
  #epoch: number | null = null;
  #stage: Stage = "discovery";

  constructor(self: number, servers: readonly number[], ledger: Ledger) {
    [this.#self, this.#servers, this.#ledger] = [self, servers, ledger];
  }

  get epoch(): number | null {
    return this.#epoch;
  }

  get stage(): Stage {
    return this.#stage;
  }

  get learners(): ReadonlyMap<number, Learner> {
    return this.#learners;
  }

  connect(from: number, acceptedEpoch: number): readonly Message[] {
    this.#learners.set(from, { acceptedEpoch, last: null, isCounted: false, isReady: false });
    if (this.#epoch !== null) return [{ to: [from], kind: "leader-info", epoch: this.#epoch }];
    if (!this.#isQuorum(() => true)) return [];
    const learners = [...this.#learners.values()];
    const acceptedEpochs = learners.map((learner) => learner.acceptedEpoch);
    this.#epoch = Math.max(this.#ledger.acceptedEpoch, ...acceptedEpochs) + 1;
    this.#ledger.accept(this.#epoch);
    return [{ to: [...this.#learners.keys()], kind: "leader-info", epoch: this.#epoch }];
  }

  /**
   * Removes a disconnected follower. One that has not acknowledged the proposed new epoch is kept,
   * since it is sent nothing until it does.
   */
  disconnect(learner: number): void {
    const last = this.#learners.get(learner)?.last ?? null;
    if (this.#epoch === null || last !== null) this.#learners.delete(learner);
  }

  /** Whether a follower's ACKEPOCH shows a newer log, in which case this server must not lead. */
  isBehind({ epoch, currentEpoch, last }: AckEpoch): boolean {
    if (this.#stage !== "discovery" || epoch !== this.#epoch || currentEpoch === null) return false;
    const lead = currentEpoch - this.#ledger.currentEpoch;
    return lead > 0 || (lead === 0 && last > this.#ledger.last);
  }

  agree(from: number, { epoch, currentEpoch, last }: AckEpoch): readonly Message[] {
    const learner = this.#learners.get(from);
    if (learner === undefined || epoch !== this.#epoch) return [];
    const isCounted = currentEpoch !== null;
    this.#learners.set(from, { ...learner, last, isCounted, isReady: false });
    if (this.#stage !== "discovery") return this.#synchronize(from, epoch, last);
    if (!this.#isQuorum((one) => one.isCounted)) return [];
    this.#stage = "synchronization";
    this.#ledger.fsync();
    this.#ledger.enter(epoch);
    return [...this.#learners].flatMap(([site, one]) =>
      one.last === null ? [] : this.#synchronize(site, epoch, one.last),
    );
  }

  acknowledge(from: number, zxid: Zxid): readonly Message[] {
    const learner = this.#learners.get(from);
    const epoch = epochOf(zxid);
    if (learner === undefined || learner.last === null || epoch !== this.#epoch) return [];
    const hasHistory = zxid === zxidOf(epoch, 0);
    const last = zxid > learner.last ? zxid : learner.last;
    this.#learners.set(from, { ...learner, last, isReady: learner.isReady || hasHistory });
    if (this.#stage === "broadcast")
      return [...(hasHistory ? [this.#upToDate([from], epoch)] : []), ...this.#commit()];
    if (!this.#isQuorum((one) => one.isReady)) return [];
    this.#stage = "broadcast";
    this.#ledger.deliver(this.#ledger.history.length);
    return [this.#upToDate(this.#ready, epoch)];
  }

  propose(data: Transaction["data"]): readonly Message[] {
    if (this.#stage !== "broadcast" || this.#epoch === null) return [];
    const begin = zxidOf(this.#epoch, 0);
    const { last } = this.#ledger;
    const transaction = { zxid: (last > begin ? last : begin) + 1n, data };
    this.#ledger.append(transaction);
    // Followers still synchronizing need the proposal too: the log they were sent lacks it.
    const to = [...this.#learners].flatMap(([site, one]) => (one.last === null ? [] : [site]));
    return [{ to, kind: "proposal", transaction }, ...this.#commit()];
  }

  get #ready(): readonly number[] {
    return [...this.#learners].flatMap(([site, { isReady }]) => (isReady ? [site] : []));
  }

  /** Whether this leader and the followers that match the predicate form a majority. */
  #isQuorum(predicate: (learner: Learner) => boolean): boolean {
    return 2 * (1 + [...this.#learners.values()].filter(predicate).length) > this.#servers.length;
  }

  /**
   * Synchronizes a ZAB follower: sends the earlier epochs' transactions, NEWLEADER, then this
   * epoch's proposals.
   */
  #synchronize(site: number, epoch: number, last: Zxid): readonly Message[] {
    const to = [site];
    const { missing, ...difference } = this.#ledger.differenceFrom(last);
    const start = missing.findIndex(({ zxid }) => epochOf(zxid) === epoch);
    const end = start === -1 ? missing.length : start;
    return [
      { to, kind: "difference", epoch, ...difference, missing: missing.slice(0, end) },
      { to, kind: "new-leader", epoch },
      ...missing.slice(end).map((transaction) => ({ to, kind: "proposal", transaction }) as const),
    ];
  }

  #upToDate(to: readonly number[], epoch: number): Message {
    return { to, kind: "up-to-date", epoch, committed: this.#ledger.lastDelivered };
  }

  /** Commits and delivers all transactions that are durable on a majority. */
  #commit(): readonly Message[] {
    const count = reachedByMajority(this.#servers, (site) => {
      if (site === this.#self) return this.#ledger.history.length;
      const learner = this.#learners.get(site);
      return learner?.isReady === true ? this.#ledger.countTo(learner.last ?? 0n) : 0;
    });
    const to = this.#ready;
    return this.#ledger.deliver(count ?? 0).map(({ zxid }) => ({ to, kind: "commit", zxid }));
  }
}
