/**
 * Runs a data-driven Raft test script: one input per line, with its outputs indented below it.
 *
 * `cluster 1 2 3 +4` starts a cluster that server 4 may join later; options look like `noOp=false`.
 * In an `eager` cluster, leaders replicate immediately. `1 wins` runs an election without printing
 * it. Other inputs call a method of a server, as in `1 propose x`.
 *
 * Messages stay in flight until a `deliver`, `next` (delivers one), `lose` or `repeat`. These apply
 * to all messages, or to those from 1 to 2 (`1>2`), from 1 (`1>`) or to 2 (`>2`).
 */
import type { Options } from "../../../impl/consensus/raft/options.ts";
import type { Raft } from "../../../impl/consensus/raft/raft.ts";
import type { Effects, Message } from "../../../impl/consensus/raft/values.ts";
import { Host } from "./host.ts";
import { formatEffects } from "./format.ts";

interface Packet {
  readonly from: number;
  readonly to: number;
  readonly message: Message;
}

type Input = (host: Host, ...words: readonly string[]) => Effects | undefined;

const numbers = (words: readonly string[]): readonly number[] => words.map(Number);
const coreInput =
  (input: (core: Raft, ...words: string[]) => Effects): Input =>
  (host, ...words) =>
    host.step((core) => input(core, ...words));

const INPUTS: Readonly<Record<string, Input>> = {
  "election-timeout": coreInput((core) => core.electionTimeout()),
  "lease-timeout": coreInput((core) => core.leaseTimeout()),
  heartbeat: coreInput((core) => core.heartbeat()),
  replicate: coreInput((core, peer) => core.replicate(Number(peer))),
  propose: coreInput((core, command) => core.propose(command)),
  read: coreInput((core, id, freshFrom) =>
    core.read(Number(id), freshFrom === undefined ? Infinity : Number(freshFrom)),
  ),
  "hand-over": coreInput((core, transferee) => core.transferLeadership(Number(transferee))),
  "snapshot-sent": coreInput((core, peer) => core.snapshotSent(Number(peer))),
  members: coreInput((core, ...words) => {
    const learners = words.indexOf("learners");
    const end = learners === -1 ? words.length : learners;
    return core.changeMembers({
      voters: numbers(words.slice(0, end)),
      learners: numbers(words.slice(end + 1)),
    });
  }),
  compact: (host, index) => host.compact(Number(index)),
  sync: (host) => host.sync(),
  restart: (host, loss) => {
    host.restart(loss === "without-power");
    return undefined;
  },
};

export class ScriptRunner {
  readonly #hosts = new Map<number, Host>();
  #inFlight: readonly Packet[] = [];
  #isEager = false;
  #lines: string[] = [];

  /** Runs a Raft test script. Returns it with the actual outputs in place of the recorded ones. */
  play(text: string): string {
    for (const line of text.split("\n").filter((one) => !one.startsWith("  "))) {
      this.#lines.push(line);
      if (line !== "" && !line.startsWith("#")) this.#take(line.split(" "));
    }
    return this.#lines.join("\n");
  }

  #take([first = "", second = "", ...words]: readonly string[]): void {
    if (first === "cluster") return this.#begin([second, ...words]);
    if (first === "deliver") return this.#deliver(second);
    if (first === "next") return void this.#deliverNext(second);
    if (first === "lose") return this.#lose(second);
    if (first === "repeat") return this.#repeat(second);
    const [host, input] = [this.#hosts.get(Number(first)), INPUTS[second]];
    if (host !== undefined && second === "wins") return this.#elect(first);
    if (host === undefined || input === undefined)
      throw new Error(`unknown input: ${first} ${second}`);
    this.#step(host, () => input(host, ...words));
  }

  /** Starts a Raft cluster from a test script line: server numbers and `name=value` options. */
  #begin(words: readonly string[]): void {
    const options = Object.fromEntries(
      words
        .filter((word) => word.includes("="))
        .map((word) => word.split("="))
        .map(([name, value]) => [name, JSON.parse(value!)]),
    ) as Partial<Options>;
    this.#isEager = words.includes("eager");
    this.#inFlight = [];
    this.#hosts.clear();
    const sites = numbers(words.filter((word) => /^\d+$/.test(word)));
    const joining = numbers(words.filter((word) => /^\+\d+$/.test(word)));
    for (const site of sites) this.#hosts.set(site, new Host(site, sites, options));
    for (const site of joining) this.#hosts.set(site, new Host(site, [], options));
  }

  /** Runs an election as test setup, without printing its outputs. */
  #elect(site: string): void {
    const lines = [...this.#lines];
    this.#take([site, "election-timeout"]);
    this.#deliver("");
    this.#lines = lines;
  }

  /** Delivers matching messages, including the responses that they cause, until none is left. */
  #deliver(which: string): void {
    while (this.#deliverNext(which));
  }

  #deliverNext(which: string): boolean {
    const next = this.#inFlight.find((one) => matches(one, which));
    if (next === undefined) return false;
    this.#inFlight = this.#inFlight.filter((one) => one !== next);
    const host = this.#hosts.get(next.to);
    if (host !== undefined)
      this.#step(host, () => host.step((core) => core.receive(next.from, next.message)));
    return true;
  }

  #lose(which: string): void {
    this.#inFlight = this.#inFlight.filter((one) => !matches(one, which));
  }

  /** Duplicates the matching messages in flight. */
  #repeat(which: string): void {
    const copies = this.#inFlight.filter((one) => matches(one, which)).map((one) => ({ ...one }));
    this.#inFlight = [...this.#inFlight, ...copies];
  }

  #step(host: Host, input: () => Effects | undefined): void {
    const before = `${host.core.phase} in term ${host.core.term}`;
    const effects = input();
    const after = `${host.core.phase} in term ${host.core.term}`;
    if (after !== before) this.#say(host, `is ${after}`);
    if (effects === undefined) return;
    for (const words of formatEffects(effects)) this.#say(host, words);
    for (const message of effects.messages)
      for (const to of message.to)
        this.#inFlight = [...this.#inFlight, { from: host.site, to, message }];
    if (!this.#isEager) return;
    for (const peer of host.core.peers)
      if (host.core.peersToReplicate.includes(peer))
        this.#step(host, () => host.step((core) => core.replicate(peer)));
  }

  #say(host: Host, words: string): void {
    this.#lines.push(`  ${host.site} ${words}`);
  }
}

/** @param which a filter `sender>receiver`, where either may be omitted; empty matches all */
const matches = ({ from, to }: Packet, which: string): boolean => {
  const [sender = "", receiver = ""] = which.split(">");
  return (sender === "" || Number(sender) === from) && (receiver === "" || Number(receiver) === to);
};
