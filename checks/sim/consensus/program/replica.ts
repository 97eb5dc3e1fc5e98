/**
 * Presents a node of a stepped program as a `Replica`. Each event is one line to the program, which
 * answers with the node's effects. They are then performed in their order, so a crash can fall
 * between them. The program has run ahead by then, but the restart discards that node's memory.
 */
import { dirname } from "node:path";
import { withoutUndefined } from "../../../base/values.ts";
import { currentIncarnation } from "../../kernel/context.ts";
import { setExitStatus } from "../../kernel/late-failures.ts";
import { kill, raise, raiseEndlessStep } from "../../kernel/lifecycle.ts";
import { tally } from "../../kernel/marks.ts";
import type { Stage } from "../../world/stage.ts";
import { liarsIn } from "../lies/liars.ts";
import { IDEAL_SIGNATURE } from "../lies/signatures.ts";
import type { ConsensusNode, ReplicaStatus } from "../options.ts";
import { CallbackRequest, type CalledReplica } from "../requests.ts";
import type { ContractSettings } from "../settings.ts";
import { Executable } from "./executable.ts";
import { type ProgramOperation, type ProgramOutput, SIMULATOR } from "./protocol.ts";
import { GoroutineStalls } from "./stalls.ts";
import { SteppedProgram } from "./stepped-program.ts";

const TICKS_PER_ELECTION_TIMEOUT = 10;
/** `setTimeout` fires at once if its delay is longer than this. */
const MAX_DELAY = 2 ** 31 - 1;
/** The `msg_id` of `init`. Requests count from 1, which programs and their tokens may rely on. */
const INIT_ID = 0;

/**
 * Returns the option `start` for a program. Call it while the world is set up.
 * @param file the world's file, in whose folder the program runs.
 */
export const programStarter = (
  { observer, explained, properties }: Stage,
  settings: ContractSettings,
  file: string,
) => {
  const executable = new Executable(settings, dirname(file));
  const program = SteppedProgram.join(observer.run, executable, explained !== null);
  return (node: ConsensusNode): CalledReplica => {
    const isByzantine = Number(node.id.slice(1)) <= settings.byzantine;
    const outlivesDeath = isByzantine || properties.skipped.rule !== 0;
    return new ProgramNode(program, node, { ...settings, outlivesDeath }).start();
  };
};

type Reply = Extract<ProgramOutput, { type: `${ProgramOperation}_ok` | "error" }>;

interface NodeSettings extends ContractSettings {
  /** Whether the run may go on if the node ends the whole process, or hangs. */
  readonly outlivesDeath: boolean;
}

class ProgramNode {
  readonly #program: SteppedProgram;
  readonly #node: ConsensusNode;
  readonly #incarnation = currentIncarnation()!;
  readonly #settings: NodeSettings;
  #stalls: GoroutineStalls | null = null;
  /** The number of stalls in progress; always 0 if links may reorder messages. */
  #openStalls = 0;
  /** For each sender of which a stall may hold up one message, its later messages, which wait. */
  readonly #held = new Map<string, unknown[]>();
  /** The requests of this incarnation. A request's `msg_id` is its index plus one. */
  readonly #requests: { type: ProgramOperation; settle: (reply: Reply) => void }[] = [];
  /** Null until the node has printed `init_ok`. */
  #operations: readonly ProgramOperation[] | null = null;
  #status: ReplicaStatus = {};
  #tick: { readonly due: number; readonly timer: NodeJS.Timeout } | null = null;
  /** The time that the latest line has carried, in whole ms. */
  #time = 0;
  /** The errors of failed writes, by their codes. */
  readonly #writeFailures = new Map<string, Error>();

  constructor(program: SteppedProgram, node: ConsensusNode, settings: NodeSettings) {
    this.#settings = settings;
    this.#program = program;
    this.#node = node;
  }

  start(): CalledReplica {
    const { id, members, electionTimeout, storage, applied } = this.#node;
    const { random, run } = this.#incarnation;
    this.#step(SIMULATOR, {
      type: "init",
      msg_id: INIT_ID,
      node_id: id,
      node_ids: members,
      election_timeout: electionTimeout,
      seed: random.below(2 ** 31),
      storage: Object.fromEntries(storage.keys().map((key) => [key, storage.get(key)])),
      applied: applied(),
      ...(this.#settings.liars > 0 && { liars: liarsIn(this.#settings) }),
    });
    if (this.#operations === null && run.uncaught === null && this.#incarnation.isAlive)
      this.#reject('did not print "init_ok"');

    const offers = (operation: ProgramOperation) => this.#operations?.includes(operation) === true;
    const confirm = (type: ProgramOperation, fields?: object) =>
      this.#request(type, () => true, fields);
    return {
      receive: (from, message) => this.#receive(from, message),
      status: () => this.#status,
      ...(offers("propose") && { propose: (command) => confirm("propose", { command }) }),
      ...(offers("read") && { read: () => this.#request("read", ({ value }) => value) }),
      ...(offers("compact") && { compact: () => confirm("compact") }),
      ...(offers("add_member") && { addMember: (member) => confirm("add_member", { member }) }),
      ...(offers("remove_member") && {
        removeMember: (member) => confirm("remove_member", { member }),
      }),
      ...(offers("add_learner") && { addLearner: (member) => confirm("add_learner", { member }) }),
      ...(offers("change_members") && {
        changeMembers: (added, removed) => confirm("change_members", { added, removed }),
      }),
      ...(offers("transfer_leadership") && {
        transferLeadership: (member) => confirm("transfer_leadership", { member }),
      }),
    };
  }

  #request(type: ProgramOperation, resultOf: (reply: Reply) => unknown, fields?: object) {
    return new CallbackRequest((answer, refuse) => {
      const settle = (reply: Reply): void => {
        if (reply.type !== "error") return answer(resultOf(reply));
        if (typeof reply.text !== "string") return;
        this.#incarnation.note(`refuses ${type}: ${reply.text}`);
        refuse(reply.text);
      };
      this.#requests.push({ type, settle });
      this.#step(SIMULATOR, { type, msg_id: this.#requests.length, ...fields });
    });
  }

  #receive(from: string, message: unknown): void {
    const held = this.#held.get(from);
    if (held !== undefined) return void held.push(message);
    if (this.#openStalls > 0) this.#held.set(from, []);
    this.#step(from, message);
  }

  #step(src: string, body: unknown): void {
    const { run, machine, isAlive } = this.#incarnation;
    if (!isAlive) return;
    this.#stalls?.choose((order) => this.#tell(order));

    this.#time = Math.max(this.#time, Math.floor(machine.monotonic()));
    const input = { src, dest: machine.name, time: this.#time, body };
    // A crash drops the step's remaining outputs. A stall is still recorded, since a replay needs it.
    for (const output of this.#program.exchange(run, input))
      if (this.#incarnation.isAlive || output.type === "stalled") this.#perform(output, src);
  }

  /** Gives the program a line that only `done` answers. */
  #tell(body: object): void {
    const { run, machine } = this.#incarnation;
    this.#program.exchange(run, { src: SIMULATOR, dest: machine.name, time: this.#time, body });
  }

  /** @param src the sender of the line that the program has answered. */
  #perform(output: ProgramOutput, src: string): void {
    const node = this.#node;
    switch (output.type) {
      case "send":
        return node.send(output.dest, output.body);
      case "write":
        return node.storage.set(output.key, output.value ?? undefined);
      case "begin_write":
        return this.#await(
          output.msg_id,
          node.asyncStorage.set(output.key, output.value ?? undefined),
        );
      case "begin_call":
        return this.#await(output.msg_id, node.slow(() => {})());
      case "exit":
        kill(this.#incarnation.machine, "exit", `exits with code ${output.code ?? 0}`);
        return setExitStatus(this.#incarnation, output.code ?? 0);
      case "apply":
        return node.apply(output.command);
      case "snapshot":
        return void node.snapshot();
      case "restore":
        return node.restore(output.commands ?? []);
      case "next_command":
        return void setImmediate(() =>
          this.#step(SIMULATOR, { type: "command", command: node.nextCommand() }),
        );
      case "log":
        return this.#incarnation.print(`${output.text}\n`);
      case "exception":
        return this.#raise(output.text, this.#writeFailureIn(output.text));
      case "death":
        if (this.#settings.outlivesDeath) this.#program.revive(this.#incarnation.run);
        return output.isEndlessStep
          ? raiseEndlessStep(this.#incarnation, null)
          : this.#raise(output.text);
      case "verified":
        return tally(this.#incarnation.run, IDEAL_SIGNATURE);
      case "assume":
        return node.assume(output.text);
      case "stalled":
        return this.#noteStall(output.in_reply_to, output.place, src);
      case "status": {
        const { term, leader, is_leader: isLeader, voted_for: votedFor, voters, learners } = output;
        this.#status = withoutUndefined({
          term,
          leader,
          isLeader: isLeader ?? undefined,
          votedFor,
          voters,
          learners,
        });
        Object.freeze(this.#status);
        return;
      }
      case "init_ok":
        this.#operations = output.operations ?? [];
        this.#stalls = output.can_stall ? GoroutineStalls.of(this.#incarnation) : null;
        return;
      case "reset_ok":
        return this.#reject('printed "reset_ok" without a "reset"');
      case "done":
        return this.#scheduleTick(output.next_tick);
      case "propose_ok":
      case "read_ok":
      case "compact_ok":
      case "add_member_ok":
      case "remove_member_ok":
      case "add_learner_ok":
      case "change_members_ok":
      case "transfer_leadership_ok":
      case "error":
        return this.#settle(output);
    }
  }

  /**
   * The goroutine that handles a message may stall, or wait for a lock that a stalled one holds. The
   * sender's next messages could then overtake it. So where links keep their order, a node gets only
   * one message of each sender until its stalls are over.
   */
  #noteStall(id: number, place: string, src: string): void {
    const duration = this.#stalls?.record(id, place) ?? null;
    if (duration === null)
      return this.#reject(`printed "stalled", but no "stall" has had the msg_id ${id}`);
    if (this.#settings.links === "unreliable" || !this.#incarnation.isAlive) return;

    if (src !== SIMULATOR && !this.#held.has(src)) this.#held.set(src, []);
    this.#openStalls++;
    setTimeout(() => {
      if (--this.#openStalls > 0) return;
      const waiting = [...this.#held];
      this.#held.clear();
      for (const [from, messages] of waiting)
        for (const message of messages) this.#receive(from, message);
    }, duration + 1);
  }

  /** Tells the program when the slow work that it has begun with this `msg_id` ends. */
  #await(id: number, work: Promise<void>): void {
    const finish = (fields: object): void =>
      this.#step(SIMULATOR, { type: "finished", in_reply_to: id, ...fields });
    void work.then(
      () => finish({}),
      (error: NodeJS.ErrnoException) => {
        this.#writeFailures.set(error.code!, error);
        finish({ error: error.code });
      },
    );
  }

  /** An exception that quotes the code of a failed write is caused by it, and only crashes the node. */
  #writeFailureIn(text: string): Error | undefined {
    return [...this.#writeFailures].find(([code]) => text.includes(code))?.[1];
  }

  #raise(text: string, cause?: Error): void {
    const options = cause === undefined ? {} : { cause };
    // An error that is thrown within a request would count as a mere refusal.
    raise(this.#incarnation, Object.assign(new Error(text, options), { name: "" }), false);
  }

  #settle(reply: Reply): void {
    const { type, in_reply_to: id } = reply;
    const request = this.#requests[id - 1];
    if (request === undefined || (type !== "error" && type !== `${request.type}_ok`))
      return this.#reject(
        `printed "${type}", but the node has had no such request with msg_id ${id} since "init"`,
      );
    request.settle(reply);
    // Only the first answer counts.
    request.settle = () => {};
  }

  #scheduleTick(requested: number | null | undefined): void {
    const interval = this.#node.electionTimeout / TICKS_PER_ELECTION_TIMEOUT;
    const due = Math.ceil(requested ?? this.#tick?.due ?? this.#time + interval);
    if (due === this.#tick?.due) return;

    const tick = (): void => {
      this.#tick = null;
      // Rounding on a drifting clock must not make a tick seem early.
      this.#time = Math.max(this.#time, due);
      this.#step(SIMULATOR, { type: "tick" });
    };
    clearTimeout(this.#tick?.timer);
    this.#tick = {
      due,
      timer: setTimeout(tick, Math.min(Math.max(1, due - this.#time), MAX_DELAY)),
    };
  }

  #reject(mistake: string): void {
    this.#program.reject(this.#incarnation.run, mistake);
  }
}
