/**
 * Presents a node of a stepped program as a `Replica`. Each event is one line to the program, which
 * answers with the node's effects. They are then performed in their order, so a crash can fall
 * between them. The program has run ahead by then, but the restart discards that node's memory.
 */
import { dirname } from "node:path";
import { withoutUndefined } from "../../../base/values.ts";
import { currentIncarnation } from "../../kernel/context.ts";
import { setExitStatus } from "../../kernel/late-failures.ts";
import type { Incarnation } from "../../kernel/interfaces.ts";
import { kill, raise } from "../../kernel/lifecycle.ts";
import type { Stage } from "../../world/stage.ts";
import type { ConsensusNode, ReplicaStatus } from "../options.ts";
import { CallbackRequest, type CalledReplica } from "../requests.ts";
import type { ContractSettings } from "../settings.ts";
import { Executable } from "./executable.ts";
import { type ProgramOperation, type ProgramOutput, SIMULATOR } from "./protocol.ts";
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
  { observer, explained }: Stage,
  settings: ContractSettings,
  file: string,
) => {
  const executable = new Executable(settings, dirname(file));
  const program = SteppedProgram.join(observer.run, executable, explained !== null);
  return (node: ConsensusNode): CalledReplica =>
    new ProgramNode(program, node, currentIncarnation()!).start();
};

type Reply = Extract<ProgramOutput, { type: `${ProgramOperation}_ok` | "error" }>;

class ProgramNode {
  readonly #program: SteppedProgram;
  readonly #node: ConsensusNode;
  readonly #incarnation: Incarnation;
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

  constructor(program: SteppedProgram, node: ConsensusNode, incarnation: Incarnation) {
    this.#program = program;
    this.#node = node;
    this.#incarnation = incarnation;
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
    });
    if (this.#operations === null && run.uncaught === null && this.#incarnation.isAlive)
      this.#reject('did not print "init_ok"');

    const offers = (operation: ProgramOperation) => this.#operations?.includes(operation) === true;
    const confirm = (type: ProgramOperation, fields?: object) =>
      this.#request(type, () => true, fields);
    return {
      receive: (from, message) => this.#step(from, message),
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

  #step(src: string, body: unknown): void {
    const { run, machine, isAlive } = this.#incarnation;
    if (!isAlive) return;

    this.#time = Math.max(this.#time, Math.floor(machine.monotonic()));
    const input = { src, dest: machine.name, time: this.#time, body };
    for (const output of this.#program.exchange(run, input))
      if (this.#incarnation.isAlive) this.#perform(output);
  }

  #perform(output: ProgramOutput): void {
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
        return this.#raise(output.text);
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
