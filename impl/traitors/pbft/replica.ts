/**
 * A PBFT replica without I/O: Castro & Liskov, "Practical Byzantine Fault Tolerance" (1999),
 * section 4. All correct replicas execute the same batches in the same order, as long as fewer than
 * a third are faulty.
 *
 * The host authenticates senders and delivers all messages of correct replicas, in any order. Votes
 * that are forwarded as proof are also signed. A replica handles only messages for its current view
 * and window; `Server` buffers early ones. A replica that crashes and loses its votes counts as
 * faulty.
 */
import { NOTHING, type Step, send } from "../../step.ts";
import { Agreement } from "./agreement.ts";
import { Checkpoints } from "./checkpoints.ts";
import {
  type Batch,
  type Certificate,
  type Checkpoint,
  type Content,
  type Group,
  isQuorum,
  type Message,
  type Ordering,
  primaryOf,
  sitesOf,
  type ViewChange,
} from "./messages.ts";
import { reproposals, latestStable } from "./new-view.ts";
import {
  viewChangeStatement,
  isDigest,
  type Keys,
  prepareStatement,
  checkpointStatement,
} from "./signing.ts";
import { type Service, State } from "./state.ts";
import { Verification } from "./verification.ts";

export class Replica {
  readonly #self: number;
  readonly #others: readonly number[];
  readonly #group: Group;
  readonly #keys: Keys;
  readonly #verification: Verification;
  readonly #state: State;
  readonly #checkpoints: Checkpoints;
  /**
   * The current PBFT view's pre-prepares and their prepare and commit votes, by sequence number.
   */
  readonly #agreements = new Map<number, Agreement>();
  /** The highest-view prepared certificate of each sequence number after the stable checkpoint. */
  readonly #certificates = new Map<number, Certificate>();
  /** The view-change messages collected for the view in which this replica will be primary. */
  readonly #changes = new Map<number, ViewChange>();
  #view = 0;
  #isChanging = false;

  constructor(self: number, group: Group, keys: Keys, service: Service) {
    [this.#self, this.#group, this.#keys] = [self, group, keys];
    this.#others = sitesOf(group).filter((site) => site !== self);
    this.#verification = new Verification(group, keys);
    this.#checkpoints = new Checkpoints(group);
    this.#state = new State(service);
  }

  get view(): number {
    return this.#view;
  }

  /** Whether a view change is in progress: the replica is waiting for the primary's new-view. */
  get isChanging(): boolean {
    return this.#isChanging;
  }

  get state(): Pick<State, "slot" | "replyTo" | "snapshot"> {
    return this.#state;
  }

  get checkpoints(): Pick<Checkpoints, "stable" | "low" | "polls" | "snapshotAt"> {
    return this.#checkpoints;
  }

  get agreements(): ReadonlyMap<number, Agreement> {
    return this.#agreements;
  }

  get certificates(): ReadonlyMap<number, Certificate> {
    return this.#certificates;
  }

  get changes(): ReadonlyMap<number, ViewChange> {
    return this.#changes;
  }

  /** The next PBFT sequence number to assign; null on a backup or at the high water mark. */
  get nextSlot(): number | null {
    if (this.#isChanging || this.#primaryOf(this.#view) !== this.#self) return null;
    const { low } = this.#checkpoints;
    let slot = low + 1;
    while (this.#batchAt(slot) !== null) slot++;
    return slot <= low + this.#group.window ? slot : null;
  }

  /**
   * The stable PBFT checkpoint that needs a state transfer; null if the replica is up to date. The
   * caller fetches the snapshot from any replica that has it, and passes it to `install`.
   */
  get missing(): Checkpoint | null {
    const { stable, low } = this.#checkpoints;
    return low > this.#state.slot ? stable : null;
  }

  /** As PBFT primary, assigns the next sequence number to a batch and sends the pre-prepare. */
  propose(batch: Batch): Step<Message> {
    const slot = this.nextSlot;
    if (slot === null || !this.#verification.isAllowed(batch)) return NOTHING;
    const order = { kind: "pre-prepare", view: this.#view, slot, batch } as const;
    return send(this.#multicast(order), ...this.#accept(slot, batch));
  }

  /** Handles a message from another replica. Invalid, stale and duplicate messages are ignored. */
  receive(from: number, content: Content): Step<Message> {
    return this.#others.includes(from) ? send(...this.#handle(from, content)) : NOTHING;
  }

  /** Starts a view change. Call it when a request has not been executed in time. */
  timeout(): Step<Message> {
    this.#setView(this.#view + 1, true);
    const certificates = [...this.#certificates.values()];
    const unsigned = { view: this.#view, stable: this.#checkpoints.stable, prepared: certificates };
    const signature = this.#keys.sign(viewChangeStatement(unsigned));
    const change: ViewChange = { ...unsigned, by: this.#self, signature };
    const next = this.#primaryOf(this.#view);
    if (next !== this.#self) return send({ to: [next], kind: "view-change", change });
    this.#changes.set(this.#self, change);
    return send(...this.#lead());
  }

  /** Completes a state transfer. Ignores a snapshot that does not match the stable checkpoint. */
  install(snapshot: string): Step<Message> {
    const { missing } = this;
    if (missing === null || !this.#state.restore(snapshot, missing.digest)) return NOTHING;
    this.#checkpoints.keep(missing.slot, snapshot);
    return send(...this.#execute());
  }

  #handle(from: number, content: Content): readonly Message[] {
    if ("digest" in content && !isDigest(content.digest)) return [];
    if (content.kind === "checkpoint") return this.#countCheckpoint(content);
    if (content.kind === "stable") return this.#handleStable(content.stable);
    if (content.kind === "view-change") return this.#handleViewChange(content.change);
    if (content.kind === "new-view") return this.#handleNewView(from, content);
    return this.#isCurrent(content) ? this.#handleNormalCase(from, content) : [];
  }

  #multicast(content: Content): Message {
    return { to: this.#others, ...content };
  }

  #primaryOf(view: number): number {
    return primaryOf(view, this.#group);
  }

  #batchAt(slot: number): Batch | null {
    return this.#agreements.get(slot)?.batch ?? null;
  }

  /**
   * Whether a sequence number is within twice PBFT's water mark range: other replicas may have a
   * newer stable checkpoint already.
   */
  #isNear(slot: number): boolean {
    const { low } = this.#checkpoints;
    return Number.isInteger(slot) && slot > low && slot <= low + 2 * this.#group.window;
  }

  #isCurrent({ view, slot }: Ordering): boolean {
    return view === this.#view && !this.#isChanging && this.#isNear(slot);
  }

  #handleNormalCase(from: number, content: Ordering): readonly Message[] {
    const { kind, slot } = content;
    if (kind === "pre-prepare") return this.#handlePrePrepare(from, slot, content.batch);
    const { digest } = content;
    const agreement = this.#agreementAt(slot);
    if (!agreement.concerns(digest)) return [];
    if (kind === "commit") {
      if (slot > this.#state.slot) agreement.commits.cast(from, { digest });
      return this.#execute();
    }
    if (agreement.isPrepared || agreement.prepares.has(content.by)) return [];
    if (!this.#verification.isPrepare(content)) return [];
    agreement.prepares.cast(content.by, { digest, signature: content.signature });
    return this.#commit(slot, agreement);
  }

  #agreementAt(slot: number): Agreement {
    const agreement = this.#agreements.get(slot) ?? new Agreement(this.#group);
    this.#agreements.set(slot, agreement);
    return agreement;
  }

  #handlePrePrepare(from: number, slot: number, batch: Batch): readonly Message[] {
    if (from !== this.#primaryOf(this.#view) || this.#batchAt(slot) !== null) return [];
    if (slot > this.#checkpoints.low + this.#group.window) return [];
    return this.#verification.isAllowed(batch) ? this.#accept(slot, batch) : [];
  }

  #accept(slot: number, batch: Batch): readonly Message[] {
    const agreement = this.#agreementAt(slot);
    const digest = agreement.order(batch);
    const signature = this.#keys.sign(prepareStatement(this.#view, slot, digest));
    agreement.prepares.cast(this.#self, { digest, signature });
    const vote = { view: this.#view, slot, digest, by: this.#self, signature };
    return [this.#multicast({ kind: "prepare", ...vote }), ...this.#commit(slot, agreement)];
  }

  #commit(slot: number, agreement: Agreement): readonly Message[] {
    const certified = agreement.certify();
    if (certified === null) return [];
    const { digest, ...proof } = certified;
    const view = this.#view;
    this.#certificates.set(slot, { view, slot, ...proof });
    agreement.commits.cast(this.#self, { digest });
    return [this.#multicast({ kind: "commit", view, slot, digest }), ...this.#execute()];
  }

  /** Executes committed request batches by sequence number, up to the first uncommitted one. */
  #execute(): readonly Message[] {
    const messages: Message[] = [];
    for (;;) {
      const agreement = this.#agreements.get(this.#state.slot + 1);
      if (!agreement?.isCommitted) return messages;
      agreement.commits.clear();
      messages.push(...this.#state.execute(agreement.batch!));
      if (this.#state.slot % this.#group.interval === 0) messages.push(...this.#takeCheckpoint());
    }
  }

  #takeCheckpoint(): readonly Message[] {
    const { slot, digest } = this.#state;
    this.#checkpoints.keep(slot, this.#state.snapshot());
    const signature = this.#keys.sign(checkpointStatement({ slot, digest }));
    const proof = this.#checkpoints.cast(slot, this.#self, { digest, signature });
    const vote = { slot, digest, by: this.#self, signature };
    return [this.#multicast({ kind: "checkpoint", ...vote }), ...this.#stabilize(proof)];
  }

  #countCheckpoint(vote: Content & { readonly kind: "checkpoint" }): readonly Message[] {
    const { slot, digest, by, signature } = vote;
    if (!this.#isNear(slot) || this.#checkpoints.hasVoted(slot, by)) return [];
    if (!this.#verification.isSigned(checkpointStatement(vote), vote)) return [];
    const proof = this.#checkpoints.cast(slot, by, { digest, signature });
    return [...this.#stabilize(proof), ...this.#execute()];
  }

  #handleStable(stable: Checkpoint): readonly Message[] {
    const isNew = stable.slot > this.#checkpoints.low && this.#verification.isStable(stable);
    return isNew ? [...this.#stabilize(stable), ...this.#execute()] : [];
  }

  /** Makes a PBFT checkpoint stable: garbage-collects the log up to it, and sends its proof. */
  #stabilize(stable: Checkpoint | null): readonly Message[] {
    if (stable === null || stable.slot <= this.#checkpoints.low) return [];
    this.#checkpoints.settle(stable);
    for (const slots of [this.#agreements, this.#certificates])
      for (const slot of slots.keys()) if (slot <= stable.slot) slots.delete(slot);
    return [this.#multicast({ kind: "stable", stable })];
  }

  #setView(view: number, isChanging: boolean): void {
    [this.#view, this.#isChanging] = [view, isChanging];
    this.#agreements.clear();
    this.#changes.clear();
  }

  #handleViewChange(change: ViewChange): readonly Message[] {
    const { view, by } = change;
    const isAwaited = view === this.#view && this.#isChanging;
    if (!isAwaited || this.#primaryOf(view) !== this.#self || this.#changes.has(by)) return [];
    if (!this.#verification.isViewChange(change)) return [];
    this.#changes.set(by, change);
    return this.#lead();
  }

  #lead(): readonly Message[] {
    const [view, changes] = [this.#view, [...this.#changes.values()]];
    if (!isQuorum(changes.length, this.#group)) return [];
    return [this.#multicast({ kind: "new-view", view, changes }), ...this.#enter(view, changes)];
  }

  #handleNewView(
    from: number,
    newView: Content & { readonly kind: "new-view" },
  ): readonly Message[] {
    const { view, changes } = newView;
    const isNew = view > this.#view || (view === this.#view && this.#isChanging);
    if (!isNew || from !== this.#primaryOf(view)) return [];
    return this.#verification.isNewView(view, changes) ? this.#enter(view, changes) : [];
  }

  /**
   * Enters a new view. Every replica derives the same re-proposals from the view-change messages.
   */
  #enter(view: number, changes: readonly ViewChange[]): readonly Message[] {
    this.#setView(view, false);
    const settled = this.#stabilize(latestStable(changes));
    const { low } = this.#checkpoints;
    const orders = [...reproposals(changes)].filter(([slot]) => slot > low);
    return [...settled, ...orders.flatMap(([slot, batch]) => this.#accept(slot, batch))];
  }
}
