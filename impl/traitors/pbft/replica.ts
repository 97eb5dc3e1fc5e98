/**
 * A PBFT replica without I/O: Castro & Liskov, "Practical Byzantine Fault Tolerance" (1999),
 * section 4. All correct replicas execute the same batches in the same order, as long as fewer than
 * a third are faulty.
 *
 * The host authenticates senders. Votes that are forwarded as proof are also signed. A replica
 * handles only messages for its current view and window; `Server` buffers early ones and repeats
 * lost ones. Each vote is recorded before it is sent, so a replica that restarts is still correct.
 */
import { match } from "ts-pattern";
import { NOTHING, type Step } from "../../step.ts";
import { Agreement } from "./agreement.ts";
import { Batches } from "./batches.ts";
import { Checkpoints } from "./checkpoints.ts";
import { type Group, isQuorum, othersOf, primaryOf } from "./group.ts";
import type {
  AtSlot,
  Batch,
  Certificate,
  Checkpoint,
  Content,
  Message,
  Ordering,
  PbftRecord,
  ViewChange,
  ViewStart,
} from "./messages.ts";
import { reproposals, latestStable } from "./new-view.ts";
import { recordsOf, snapshotRecords } from "./records.ts";
import {
  viewChangeStatement,
  digestOfBatch,
  type Keys,
  prepareStatement,
  checkpointStatement,
} from "./signing.ts";
import type { Transferred } from "./state-transfer.ts";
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
  readonly #batches = new Batches();
  /** The records of the current step. */
  readonly #records: PbftRecord[] = [];
  /**
   * The records of executions since the last checkpoint. Replies need not wait for them, since a
   * quorum has recorded the batch and its certificate.
   */
  readonly #executions: PbftRecord[] = [];
  #view = 0;
  #start: ViewStart | null = null;

  constructor(self: number, group: Group, keys: Keys, service: Service) {
    this.#self = self;
    this.#group = group;
    this.#keys = keys;
    this.#others = othersOf(self, group);
    this.#verification = new Verification(group, keys);
    this.#checkpoints = new Checkpoints(group);
    this.#state = new State(service, group.snapshotAfter);
  }

  get view(): number {
    return this.#view;
  }

  /** Whether a view change is in progress: the replica is waiting for the primary's new-view. */
  get isChanging(): boolean {
    return this.#start?.kind === "view-change";
  }

  /** This replica's view-change, or the new-view that it has accepted; null in the first view. */
  get start(): ViewStart | null {
    return this.#start;
  }

  get state(): Pick<State, "slot" | "replyTo" | "history"> {
    return this.#state;
  }

  get checkpoints(): Pick<Checkpoints, "stable" | "low" | "polls"> {
    return this.#checkpoints;
  }

  get batches(): Pick<Batches, "get" | "all"> {
    return this.#batches;
  }

  /** The pre-prepares that this replica has accepted in the current view, by sequence number. */
  get accepted(): readonly AtSlot[] {
    return [...this.#agreements]
      .flatMap(([slot, { digest }]) => (digest === null ? [] : [{ slot, digest }]))
      .toSorted((left, right) => left.slot - right.slot);
  }

  /** The batches that a new view has re-proposed, and that this replica needs but lacks. */
  get wanted(): readonly AtSlot[] {
    const { slot } = this.#state;
    return this.accepted.filter(
      (order) => order.slot > slot && this.#batches.get(order) === undefined,
    );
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
    if (this.isChanging || this.#primaryOf(this.#view) !== this.#self) return null;

    const { low } = this.#checkpoints;
    let slot = low + 1;
    while (this.#digestAt(slot) !== null) slot++;
    return slot <= low + this.#group.window ? slot : null;
  }

  /**
   * The stable PBFT checkpoint that needs a state transfer; null if the replica is up to date. The
   * caller fetches the state from any replica that has it, and passes it to `install`.
   */
  get missing(): Checkpoint | null {
    const { stable, low } = this.#checkpoints;
    return low > this.#state.slot ? stable : null;
  }

  /** As PBFT primary, assigns the next sequence number to a batch and sends the pre-prepare. */
  propose(batch: Batch): Step<Message, PbftRecord> {
    const slot = this.nextSlot;
    if (slot === null || !this.#verification.isAllowed(batch)) return NOTHING;

    const order = { kind: "pre-prepare", view: this.#view, slot, batch } as const;
    return this.#takeStep([this.#multicast(order), ...this.#accept(this.#store(slot, batch))]);
  }

  /** Handles a message from another replica. Invalid, stale and duplicate messages are ignored. */
  receive(from: number, content: Content): Step<Message, PbftRecord> {
    return this.#others.includes(from) ? this.#takeStep(this.#handle(from, content)) : NOTHING;
  }

  /** Starts a change into a later view. Call it when a request has not been executed in time. */
  timeout(view = this.#view + 1): Step<Message, PbftRecord> {
    const prepared = [...this.#certificates.values()];
    const unsigned = { view, stable: this.#checkpoints.stable, prepared };
    const signature = this.#keys.sign(viewChangeStatement(unsigned));
    const change: ViewChange = { ...unsigned, by: this.#self, signature };
    this.#leave(change);

    const next = this.#primaryOf(view);
    return this.#takeStep(
      next === this.#self ? this.#lead() : [{ to: [next], kind: "view-change", change }],
    );
  }

  /** Completes a state transfer, which must have been verified against a stable checkpoint. */
  install({ chunks, batches }: Transferred): Step<Message, PbftRecord> {
    if (chunks !== null) {
      this.#state.restore(chunks);
      for (const record of snapshotRecords(chunks)) this.#records.push(record);
    }

    for (const batch of batches) this.#run(this.#store(this.#state.slot + 1, batch));
    this.#batches.discardUpTo(this.#checkpoints.low);
    return this.#takeStep(this.#execute());
  }

  /** Returns this replica's votes for a pre-prepare that it has accepted. */
  votesFor({ slot, digest }: AtSlot): readonly Content[] {
    const commit = { kind: "commit", view: this.#view, slot, digest } as const;
    const prepare = this.#prepareOf(commit);
    return this.#agreements.get(slot)!.isPrepared ? [prepare, commit] : [prepare];
  }

  /** Replays the log of a replica that has just been constructed. It sends nothing. */
  recover(records: readonly PbftRecord[]): void {
    // The last stable checkpoint comes first, so that no vote before it is signed again.
    const last = records.findLast((record) => record.kind === "stable");
    if (last !== undefined) this.#checkpoints.settle(last.stable);

    const isLive = ({ slot }: AtSlot) => slot > this.#checkpoints.low;
    const chunks: string[] = [];
    for (const record of records)
      match(record)
        .with({ kind: "batch" }, ({ slot, batch }) => this.#batches.add(slot, batch))
        .with({ kind: "accepted" }, (order) => isLive(order) && this.#accept(order))
        .with(
          { kind: "prepared" },
          ({ certificate }) => isLive(certificate) && this.#certify(certificate),
        )
        .with({ kind: "executed" }, (order) => order.slot > this.#state.slot && this.#run(order))
        .with({ kind: "view-change" }, ({ change }) => this.#leave(change))
        .with({ kind: "new-view" }, ({ view, changes }) => this.#enter(view, changes))
        .with({ kind: "chunk" }, ({ text }) => chunks.push(text))
        .with({ kind: "snapshot" }, ({ count }) =>
          this.#state.restore(chunks.splice(0).slice(-count)),
        )
        .with({ kind: "founded" }, { kind: "stable" }, () => {})
        .exhaustive();

    this.#batches.discardUpTo(this.#checkpoints.low);
    this.#state.history.rebase(this.#checkpoints.low);
    this.#records.length = 0;
  }

  /**
   * Returns records that can replace the log, if a later snapshot has become stable; otherwise
   * null.
   *
   * @throws Error if this replica's state differs from the one that a quorum has signed
   */
  compact(): readonly PbftRecord[] | null {
    const { history, slot, digest } = this.#state;
    const { stable, low } = this.#checkpoints;
    const own = low === slot ? digest : history.entries.get(low + 1)?.previous;
    if (stable !== null && own !== undefined && own !== stable.digest)
      throw new Error(
        `the state at ${low} differs from a quorum's: the state machine must be deterministic`,
      );

    return history.rebase(Math.min(low, slot)) ? recordsOf(this) : null;
  }

  #takeStep(messages: readonly Message[]): Step<Message, PbftRecord> {
    return { records: this.#records.splice(0), messages };
  }

  #handle(from: number, content: Content): readonly Message[] {
    if (content.kind === "batch") return this.#handleBatch(content.slot, content.batch);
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

  #digestAt(slot: number): string | null {
    return this.#agreements.get(slot)?.digest ?? null;
  }

  /**
   * Whether a sequence number is within twice PBFT's water mark range: other replicas may have a
   * newer stable checkpoint already.
   */
  #isNear(slot: number): boolean {
    const { low } = this.#checkpoints;
    return slot > low && slot <= low + 2 * this.#group.window;
  }

  #isCurrent({ view, slot }: Ordering): boolean {
    return view === this.#view && !this.isChanging && this.#isNear(slot);
  }

  #handleNormalCase(from: number, content: Ordering): readonly Message[] {
    const { kind, slot } = content;
    if (kind === "pre-prepare") return this.#handlePrePrepare(from, slot, content.batch);

    const { digest } = content;
    const agreement = this.#openAgreement(slot);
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

  #openAgreement(slot: number): Agreement {
    const agreement = this.#agreements.get(slot) ?? new Agreement(this.#group);
    this.#agreements.set(slot, agreement);
    return agreement;
  }

  #handlePrePrepare(from: number, slot: number, batch: Batch): readonly Message[] {
    // A correct replica prepares one batch per view and sequence number, so a primary that
    // equivocates cannot get a quorum for two.
    if (from !== this.#primaryOf(this.#view) || this.#digestAt(slot) !== null) return [];
    if (slot > this.#checkpoints.low + this.#group.window) return [];
    return this.#verification.isAllowed(batch) ? this.#accept(this.#store(slot, batch)) : [];
  }

  /** Takes a batch that the new view has re-proposed by its digest. */
  #handleBatch(slot: number, batch: Batch): readonly Message[] {
    const digest = this.#digestAt(slot);
    if (digest === null || this.#batches.get({ slot, digest }) !== undefined) return [];
    if (digestOfBatch(batch) !== digest) return [];

    this.#store(slot, batch);
    return this.#execute();
  }

  #store(slot: number, batch: Batch): AtSlot {
    this.#batches.add(slot, batch);
    this.#records.push({ kind: "batch", slot, batch });
    return { slot, digest: digestOfBatch(batch) };
  }

  #prepareOf({ slot, digest }: AtSlot): Content & { readonly kind: "prepare" } {
    const signature = this.#keys.sign(prepareStatement(this.#view, slot, digest));
    return { kind: "prepare", view: this.#view, slot, digest, by: this.#self, signature };
  }

  #accept({ slot, digest }: AtSlot): readonly Message[] {
    const agreement = this.#openAgreement(slot);
    const prepare = this.#prepareOf({ slot, digest });

    agreement.order(digest);
    agreement.prepares.cast(this.#self, { digest, signature: prepare.signature });
    this.#records.push({ kind: "accepted", slot, digest });
    return [this.#multicast(prepare), ...this.#commit(slot, agreement)];
  }

  #commit(slot: number, agreement: Agreement): readonly Message[] {
    const signatures = agreement.certify();
    if (signatures === null) return [];

    const order = { view: this.#view, slot, digest: agreement.digest! };
    this.#certify({ ...order, signatures });
    return [this.#multicast({ kind: "commit", ...order }), ...this.#execute()];
  }

  #certify(certificate: Certificate): void {
    const { view, slot } = certificate;
    this.#certificates.set(slot, certificate);
    this.#records.push({ kind: "prepared", certificate });
    if (view === this.#view) this.#openAgreement(slot).commit(this.#self);
  }

  /**
   * Executes committed batches by sequence number, up to the first that is uncommitted or missing.
   */
  #execute(): readonly Message[] {
    const messages: Message[] = [];
    for (;;) {
      const slot = this.#state.slot + 1;
      const agreement = this.#agreements.get(slot);
      if (!agreement?.isCommitted) return messages;
      const order = { slot, digest: agreement.digest! };
      if (this.#batches.get(order) === undefined) return messages;

      agreement.commits.clear();
      messages.push(...this.#run(order));
    }
  }

  #run({ slot, digest }: AtSlot): readonly Message[] {
    const replies = this.#state.execute(this.#batches.get({ slot, digest })!);
    this.#executions.push({ kind: "executed", slot, digest });

    if (slot % this.#group.interval !== 0) return replies;
    // A checkpoint lets others discard their logs, so its state must be durable before the vote.
    this.#records.push(...this.#executions.splice(0));
    return slot > this.#checkpoints.low ? [...replies, ...this.#takeCheckpoint()] : replies;
  }

  #takeCheckpoint(): readonly Message[] {
    const { slot, digest } = this.#state;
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
    this.#records.push({ kind: "stable", stable });

    for (const slots of [this.#agreements, this.#certificates])
      for (const slot of slots.keys()) if (slot <= stable.slot) slots.delete(slot);
    this.#batches.discardUpTo(stable.slot);
    return [this.#multicast({ kind: "stable", stable })];
  }

  #setView(view: number, start: ViewStart): void {
    this.#view = view;
    this.#start = start;
    this.#records.push(start);
    this.#agreements.clear();
    this.#changes.clear();
  }

  #leave(change: ViewChange): void {
    this.#setView(change.view, { kind: "view-change", change });
    if (this.#primaryOf(change.view) === this.#self) this.#changes.set(this.#self, change);
  }

  #handleViewChange(change: ViewChange): readonly Message[] {
    const { view, by } = change;
    const isAwaited = view === this.#view && this.isChanging;
    if (!isAwaited || this.#primaryOf(view) !== this.#self || this.#changes.has(by)) return [];
    if (!this.#verification.isViewChange(change)) return [];

    this.#changes.set(by, change);
    return this.#lead();
  }

  #lead(): readonly Message[] {
    const view = this.#view;
    const changes = [...this.#changes.values()];
    if (!isQuorum(changes.length, this.#group)) return [];
    return [this.#multicast({ kind: "new-view", view, changes }), ...this.#enter(view, changes)];
  }

  #handleNewView(
    from: number,
    newView: Content & { readonly kind: "new-view" },
  ): readonly Message[] {
    const { view, changes } = newView;
    const isNew = view > this.#view || (view === this.#view && this.isChanging);
    if (!isNew || from !== this.#primaryOf(view)) return [];
    return this.#verification.isNewView(view, changes) ? this.#enter(view, changes) : [];
  }

  /**
   * Enters a new view. Every replica derives the same re-proposals from the view-change messages.
   */
  #enter(view: number, changes: readonly ViewChange[]): readonly Message[] {
    this.#setView(view, { kind: "new-view", view, changes });
    const settled = this.#stabilize(latestStable(changes));

    const { low } = this.#checkpoints;
    const orders = [...reproposals(changes)].filter(([slot]) => slot > low);
    return [...settled, ...orders.flatMap(([slot, digest]) => this.#accept({ slot, digest }))];
  }
}
