/** A Raft server as a `Core`: dispatches inputs to it, sets its timers and responds to requests. */
import { match } from "ts-pattern";
import { after, type Boot, type Input, NONE, type Output, type Timer } from "../../core.ts";
import { OutputBuilder } from "../../output-builder.ts";
import { ElectionTimers, LeaseClock } from "../lease.ts";
import {
  COMMAND_LENGTH_MAX,
  type LogCore,
  type LogRequest,
  type LogTypes,
  type LogView,
} from "../replicated-log.ts";
import { SortedQueue } from "../sorted-queue.ts";
import { areValid, type Members, votersOf } from "./membership.ts";
import type { Options } from "./options.ts";
import { isQuorum } from "./quorum.ts";
import { Raft } from "./raft.ts";
import { Requests } from "./requests.ts";
import { type Content, type DiskRecord, type Effects, type Position } from "./values.ts";

export interface RaftTypes extends LogTypes {
  readonly message: Content;
  readonly record: DiskRecord;
}

export interface RaftView extends LogView {
  readonly votedFor: number | null;
  readonly lastTerm: number;
  readonly outgoing: readonly number[];
  readonly learners: readonly number[];
  /** On the leader: each peer's matchIndex, the last index known to be replicated on it. */
  readonly match: Readonly<Record<number, number>>;
}

type Request<Kind> = Extract<LogRequest, { readonly kind: Kind }>;

export class RaftCore implements LogCore<RaftTypes> {
  /** The server, for inspection. */
  readonly raft: Raft;
  readonly #self: number;
  readonly #options: Options;
  readonly #requests = new Requests();
  readonly #timers: ElectionTimers;
  readonly #clock: LeaseClock;
  /** Whether the timers `heartbeat` and `requests`, respectively, are set. */
  #isBeating = false;
  #isTicking = false;
  /** The peers whose timer `replicate:PEER` is set. */
  readonly #lingering = new Set<number>();
  readonly #links = new Set<number>();
  /** The end of the log at each asynchronous write that is not fsynced yet, by the write's mark. */
  readonly #unsynced = new SortedQueue<Position>();
  #marks = 0;
  /** The term of the last known leader. */
  #ledTerm = 0;
  /** The time of the current input, if the host has a clock. */
  #now: number | undefined;

  constructor(boot: Boot<RaftTypes>, options: Options) {
    const { electionTimeout } = options;
    this.raft = new Raft(boot, options);
    this.#self = boot.self;
    this.#options = options;
    this.#timers = new ElectionTimers(electionTimeout);
    this.#clock = new LeaseClock(electionTimeout, options);
  }

  /** A removed server no longer receives the log, so it knows no leader that would serve it. */
  get leader(): number | null {
    return this.raft.isRemoved ? null : this.raft.leader;
  }

  view(): RaftView {
    const { term, votedFor, log, leadership } = this.raft;
    const { voters, outgoing, learners } = log.membership;
    const matches = leadership?.peers.map((peer) => [peer, leadership.progressOf(peer)?.match]);
    return {
      role: this.#role,
      leader: this.leader,
      term,
      votedFor,
      snapshot: log.snapshot.index,
      commit: log.commit,
      last: log.lastIndex,
      lastTerm: log.last.term,
      voters,
      outgoing,
      learners,
      match: Object.fromEntries(matches ?? NONE),
    };
  }

  start(): Output<RaftTypes> {
    return this.#finish(this.raft.start());
  }

  take(input: Input<RaftTypes>, now?: number): Output<RaftTypes> {
    this.#now = now;
    const output = match(input)
      .with({ kind: "flush" }, () => this.#flush())
      .with({ kind: "message" }, ({ from, message }) =>
        this.#finish(this.raft.receive(from, message, this.#freshFrom)),
      )
      .with({ kind: "request" }, ({ id, request }) => this.#finish(this.#request(id, request)))
      .with({ kind: "synced" }, ({ mark }) => this.#finish(this.#handleSynced(mark)))
      .with({ kind: "timer" }, ({ name }) => this.#fire(name))
      .with({ kind: "link" }, ({ peer, up }) => this.#finish(this.#relink(peer, up)))
      .exhaustive();

    const { leader, term } = this.raft;
    if (leader === null || term === this.#ledTerm) return output;
    this.#ledTerm = term;
    this.#requests.noteLeader(leader);
    return this.#retryReads(output);
  }

  get #role(): string {
    const { phase, isRemoved, log } = this.raft;
    if (isRemoved) return "removed";
    if (phase !== "follower") return phase;
    return votersOf(log.membership).includes(this.#self) ? "follower" : "learner";
  }

  /** The oldest heartbeat round recent enough for its acknowledgements to grant a lease. */
  get #freshFrom(): number {
    return this.#clock.freshFrom(this.#now);
  }

  #flush(): Output<RaftTypes> {
    const { linger } = this.#options;
    if (linger === 0) return this.#finish(this.raft.flush());

    const due = this.raft.leadership?.peersToReplicate.filter((peer) => !this.#lingering.has(peer));
    const timers = (due ?? NONE).map((peer) => after(`replicate:${peer}`, linger));
    for (const peer of due ?? NONE) this.#lingering.add(peer);
    return this.#finish(IDLE, timers);
  }

  /** Besides the timers that the core sets, a host may fire `heartbeat:PEER` for a single peer. */
  #fire(name: string): Output<RaftTypes> {
    if (name === "lease") return this.#finish(this.raft.leaseTimeout(), this.#timers.expire());
    if (name === "election") return this.#finish(this.raft.electionTimeout());
    if (name === "heartbeat") {
      this.#isBeating = false;
      return this.#finish(this.raft.heartbeat());
    }
    if (name === "requests") {
      this.#isTicking = false;
      this.#requests.tick();
      return this.#retryReads({});
    }

    const peer = Number(name.split(":")[1]);
    if (name.startsWith("heartbeat:")) return this.#finish(this.raft.heartbeat([peer]));
    this.#lingering.delete(peer);
    return this.#finish(this.raft.replicate(peer));
  }

  #handleSynced(mark: number): Effects {
    const last = this.#unsynced.takeUpTo(mark).at(-1);
    return last === undefined ? IDLE : this.raft.synced(last);
  }

  #relink(peer: number, up: boolean): Effects {
    if (up) this.#links.add(peer);
    else this.#links.delete(peer);
    return this.raft.relink(peer, up);
  }

  #request(id: number, request: LogRequest): Effects {
    return match(request)
      .with({ kind: "propose" }, (proposal) => this.#propose(id, proposal))
      .with({ kind: "read" }, () => this.#read(id))
      .with({ kind: "compact" }, (snapshot) => this.#compact(id, snapshot))
      .with({ kind: "change-members" }, (members) => this.#changeMembers(id, members))
      .with({ kind: "transfer-leadership" }, ({ to }) => this.#transfer(id, to))
      .exhaustive();
  }

  #propose(id: number, { command, origin }: Request<"propose">): Effects {
    const { leadership, log, term } = this.raft;
    if (command.length > COMMAND_LENGTH_MAX) return this.#refuse(id, "too-large");
    if (leadership === null) return this.#refuse(id, "not-leader");
    if (leadership.isBusy) return this.#refuse(id, "busy");

    this.#requests.awaitEntry(id, { index: log.lastIndex + 1, term });
    return this.raft.propose(command, origin);
  }

  #read(id: number): Effects {
    if (this.leader === null) return this.#refuse(id, "no-leader");
    this.#requests.awaitRead(id);
    return this.raft.read(id, this.#freshFrom);
  }

  #compact(id: number, { index, chunks }: Request<"compact">): Effects {
    if (index > this.raft.log.commit) return this.#refuse(id, "not-applied");
    this.#requests.complete(id);
    return this.raft.compact(index, chunks);
  }

  #changeMembers(id: number, members: Members): Effects {
    const { leadership, log, term } = this.raft;
    if (!areValid(members)) return this.#refuse(id, "invalid-members");
    if (leadership === null) return this.#refuse(id, "not-leader");
    if (!leadership.mayChangeMembers) return this.#refuse(id, "busy");

    // Without a quorum of the new voters, nothing could be committed again, not even an undo.
    const isLinked = (site: number) => site === this.#self || this.#links.has(site);
    if (!isQuorum({ voters: members.voters, outgoing: NONE }, isLinked))
      return this.#refuse(id, "unreachable");

    this.#requests.awaitEntry(id, { index: log.lastIndex + 1, term });
    return this.raft.changeMembers(members);
  }

  #transfer(id: number, to: number): Effects {
    const { leadership, log } = this.raft;
    if (leadership === null) return this.#refuse(id, "not-leader");
    if (!log.membership.voters.includes(to)) return this.#refuse(id, "not-a-voter");
    if (leadership.isTransferring) return this.#refuse(id, "busy");

    if (to === this.#self) this.#requests.complete(id);
    else this.#requests.awaitLeader(id, to);
    return this.raft.transferLeadership(to);
  }

  #refuse(id: number, reason: string): Effects {
    this.#requests.refuse(id, reason);
    return IDLE;
  }

  /** Restarts the pending reads, which a lost message or a new leader may have dropped. */
  #retryReads(first: Partial<Output<RaftTypes>>): Output<RaftTypes> {
    const builder = new OutputBuilder<RaftTypes>();
    builder.add(first);
    builder.add(this.#finish(IDLE));
    for (const id of this.#requests.reads) builder.add(this.#finish(this.raft.read(id)));
    return builder.take();
  }

  /** Turns the server's effects into an output, and sets the timers that its new state needs. */
  #finish(effects: Effects, set: readonly Timer[] = NONE): Output<RaftTypes> {
    const { records, later, messages, checkpoint } = effects;
    const { leadership, term, log } = this.raft;

    const mark = later.length > 0 ? ++this.#marks : undefined;
    if (mark !== undefined) this.#unsynced.add(mark, log.last);
    if (leadership !== null) this.#clock.noteRound(term, leadership.round, this.#now);
    const events = this.#requests.takeEvents(effects);

    let timers = effects.restartsTimer ? this.#timers.restart() : set;
    if (leadership !== null && !this.#isBeating) {
      this.#isBeating = true;
      timers = [...timers, after("heartbeat", this.#options.heartbeat)];
    }
    if (this.#requests.size > 0 && !this.#isTicking) {
      this.#isTicking = true;
      timers = [...timers, after("requests", this.#options.electionTimeout)];
    }

    return { records, later, mark, messages, timers, events, checkpoint };
  }
}

const IDLE: Effects = {
  records: NONE,
  later: NONE,
  checkpoint: undefined,
  messages: NONE,
  installed: null,
  committed: NONE,
  reads: NONE,
  restartsTimer: false,
};
