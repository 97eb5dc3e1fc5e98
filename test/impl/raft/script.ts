/**
 * Runs a data-driven Raft test script: one input per line, with its outputs indented below it.
 *
 * `cluster 1 2 3 +4` starts a cluster that server 4 may join later; options look like `noOp=false`.
 * In an `eager` cluster, leaders replicate immediately. `1 wins` runs an election without printing
 * it. `wait 400` advances the clocks, but fires no timer. Other inputs are a server's requests,
 * timers and links, as in `1 propose x` or `1 propose x for 2`.
 *
 * Messages stay in flight until a `deliver`, `next` (delivers one), `lose` or `repeat`. These apply
 * to all messages, or to those from 1 to 2 (`1>2`), from 1 (`1>`) or to 2 (`>2`).
 */
import raft, {
  type RaftCore,
  type RaftOptions,
  type RaftTypes,
} from "../../../impl/consensus/raft.ts";
import type { LogRequest } from "../../../impl/consensus/replicated-log.ts";
import type { Output, Protocol } from "../../../impl/core.ts";
import { Cluster, type Packet, type TestNode } from "../cluster.ts";
import { formatOutput } from "./format.ts";

type Node = TestNode<RaftTypes, RaftCore>;

/** Unless a script says otherwise, a leader writes before it sends, and keeps no tail. */
const OPTIONS: Partial<RaftOptions> = { syncsLater: false, tailLength: 0, tailLengthMax: 0 };

const REQUESTS: Readonly<Record<string, (...words: string[]) => LogRequest>> = {
  propose: (command, _, origin) => ({
    kind: "propose",
    command,
    origin: origin === undefined ? undefined : Number(origin),
  }),
  read: () => ({ kind: "read" }),
  "hand-over": (to) => ({ kind: "transfer-leadership", to: Number(to) }),
  members: (first, ...words) => {
    const end = words.includes("learners") ? words.indexOf("learners") : words.length;
    const [voters, learners] = [words.slice(0, end).map(Number), words.slice(end + 1).map(Number)];
    return { kind: "change-members", voters: [Number(first), ...voters], learners };
  },
  compact: (index, ...chunks) => ({ kind: "compact", index: Number(index), chunks }),
};

const INPUTS: Readonly<Record<string, (node: Node, word: string | undefined) => void>> = {
  "election-timeout": (node) => node.fire("election"),
  "lease-timeout": (node) => node.fire("lease"),
  heartbeat: (node) => node.fire("heartbeat"),
  replicate: (node, peer) => node.fire(`replicate:${peer}`),
  connects: (node, peer) => node.take({ kind: "link", peer: Number(peer), up: true }),
  disconnects: (node, peer) => node.take({ kind: "link", peer: Number(peer), up: false }),
  sync: (node) => node.sync(),
};

export class ScriptRunner {
  #cluster: Cluster<RaftTypes, RaftCore> | undefined;
  readonly #requests: string[] = [];
  /** The last printed phase and term of each server. */
  readonly #states = new Map<number, string>();
  readonly #lines: string[] = [];

  /** Runs a Raft test script. Returns it with the actual outputs in place of the recorded ones. */
  play(text: string): string {
    for (const line of text.split("\n").filter((row) => !row.startsWith("  "))) {
      this.#lines.push(line);
      if (line !== "" && !line.startsWith("#")) this.#take(line.split(" "));
    }
    return this.#lines.join("\n");
  }

  #take([first = "", second = "", ...words]: readonly string[]): void {
    if (first === "cluster") return this.#quietly(() => this.#begin([second, ...words]));
    const cluster = this.#cluster!;
    const selected = cluster.inFlight.filter((message) => matches(message, second));
    if (first === "deliver") while (this.#deliverNext(second));
    else if (first === "next") this.#deliverNext(second);
    else if (first === "lose")
      cluster.inFlight = cluster.inFlight.filter((message) => !selected.includes(message));
    else if (first === "repeat") cluster.inFlight.push(...selected);
    else if (first === "wait") cluster.now += Number(second);
    else this.#give(cluster.node(Number(first)), second, words);
  }

  #give(node: Node, name: string, words: readonly string[]): void {
    const [request, input] = [REQUESTS[name]?.(...words), INPUTS[name]];
    if (name === "wins") this.#quietly(() => this.#elect(node));
    else if (name === "restart") this.#restart(node, words[0] === "without-power");
    else if (request !== undefined) {
      const id = this.#requests.push([name, ...words].join(" ")) - 1;
      node.take({ kind: "request", id, request });
    } else if (input === undefined) throw new Error(`unknown input: ${name}`);
    else input(node, words[0]);
    node.endTurn();
  }

  /** Starts a Raft cluster from a test script line: server numbers and `name=value` options. */
  #begin(words: readonly string[]): void {
    const given = words.filter((word) => word.includes("=")).map((word) => word.split("="));
    const options = Object.fromEntries(given.map(([name, value]) => [name, JSON.parse(value!)]));
    // The timers of a leader that lingers fire only when the script says so.
    const log = raft({ ...OPTIONS, linger: words.includes("eager") ? 0 : 1, ...options });
    const peers = words.filter((word) => /^\d+$/.test(word)).map(Number);
    const size = Math.max(...words.map(Number).filter(Number.isInteger)) + 1;
    this.#cluster = new Cluster(this.#printing(log), { size, peers });
    this.#cluster.settle();
  }

  /** Returns a protocol whose servers print their outputs. */
  #printing(log: Protocol<RaftTypes, RaftCore>): Protocol<RaftTypes, RaftCore> {
    const start: typeof log.start = (boot) => {
      const { core, output } = log.start(boot);
      const take = core.take.bind(core);
      core.take = (input, now) => this.#print(boot.self, core, take(input, now));
      return { core, output: this.#print(boot.self, core, output) };
    };
    return { ...log, start };
  }

  /** Also leaves records that nothing waits for unsynced, until a `sync` or one that must be. */
  #print(self: number, core: RaftCore, output: Output<RaftTypes>): Output<RaftTypes> {
    const { phase, term, isRemoved } = core.raft;
    const state = `is ${isRemoved ? "removed" : phase} in term ${term}`;
    if (state !== this.#states.get(self)) this.#lines.push(`  ${self} ${state}`);
    this.#states.set(self, state);
    for (const line of formatOutput(output, core, this.#requests))
      this.#lines.push(`  ${self} ${line}`);
    const node = this.#cluster?.nodes[self];
    if (node !== undefined && output.records.length + output.later.length > 0)
      node.isDiskStalled = output.records.length === 0;
    return output;
  }

  #quietly(setUp: () => void): void {
    const { length } = this.#lines;
    setUp();
    this.#lines.length = length;
  }

  #elect(node: Node): void {
    this.#give(node, "election-timeout", []);
    while (this.#deliverNext(""));
  }

  /** The other servers do not notice, and the messages in flight stay. */
  #restart(node: Node, losesPower: boolean): void {
    node.boot(losesPower ? 0 : Infinity);
    for (const { self } of this.#cluster!.nodes) node.take({ kind: "link", peer: self, up: true });
  }

  #deliverNext(which: string): boolean {
    const cluster = this.#cluster!;
    const at = cluster.inFlight.findIndex((message) => matches(message, which));
    if (at === -1) return false;
    const next = cluster.inFlight.splice(at, 1)[0]!;
    cluster.deliver(next);
    cluster.node(next.to).endTurn();
    return true;
  }
}

/** @param which a filter `sender>receiver`, where either may be omitted; empty matches all */
const matches = ({ from, to }: Packet<RaftTypes>, which: string): boolean => {
  const [sender = "", receiver = ""] = which.split(">");
  return (sender === "" || Number(sender) === from) && (receiver === "" || Number(receiver) === to);
};
