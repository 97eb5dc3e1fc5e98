/**
 * *Aimed faults* follow a step of one host, but may hit any hosts, and several may follow one step.
 * So a run can crash all voters at the moment that a candidate wins. Only storms choose them
 * (`search/storm.ts`). In a replay token, the choice point `aim HOST` takes these values:
 * - `crash 5 a`: a crashes, and is down for 5 ms;
 * - `partition 600 a+b` and `oneWay 600 from a+b`: as before a step, but the partition replaces the
 *   previous aimed partition;
 * - `heal`: that partition ends early;
 * - `slow 600 50 a+b`: for 600 ms, each message from a or b takes up to 50 ms;
 * - `duplicate 3 17 a`: three old messages reach a again, from the 17th that was sent to it on.
 */
import type { ChoicePoint } from "./choices.ts";
import { type Faults, faultsOf } from "./faults.ts";
import type { Machine, Run } from "./interfaces.ts";
import { slowDown } from "./link.ts";
import { repeatableMessages, repeatMessage } from "./messages.ts";
import { LATENCY } from "./time.ts";

const AMOUNT = String.raw`\d+(?:\.\d+)?`;
const SYNTAX = [
  String.raw`crash ${AMOUNT} [^\s+]+`,
  String.raw`partition ${AMOUNT} \S+`,
  String.raw`oneWay ${AMOUNT} (?:from|to) \S+`,
  String.raw`slow ${AMOUNT} ${AMOUNT} \S+`,
  String.raw`duplicate \d+ [1-9]\d* [^\s+]+`,
].map((form) => new RegExp(`^${form}$`));

export class AimedFaults {
  readonly #run: Run;
  readonly #faults: Faults;
  /** The choice point of each machine, indexed by its id. */
  readonly #points: ChoicePoint[] = [];
  #partition: { readonly until: number; readonly heal: () => void } | null = null;

  constructor(run: Run) {
    this.#run = run;
    this.#faults = faultsOf(run);
  }

  /** Lets the search inject any number of faults after a host's step. Returns whether it did. */
  injectAfterStep({ id, name }: Machine): boolean {
    const { choices } = this.#run;
    if (!choices.aimsFaults) return false;

    const point = (this.#points[id] ??= choices.point(`aim ${name}`, {
      kind: "after",
      menu: () => [],
      allows: (value) => this.#injectorOf(value) !== null,
    }));
    const { length } = choices.taken;
    for (let value = choices.choose(point); value !== null; value = choices.choose(point))
      this.#injectorOf(value)!();
    return choices.taken.length > length;
  }

  /** Returns the function that injects a fault; null if the fault is not possible now. */
  #injectorOf(value: string): (() => void) | null {
    const run = this.#run;
    if (value === "heal")
      return run.now < (this.#partition?.until ?? 0) ? () => this.#heal() : null;
    if (!SYNTAX.some((form) => form.test(value))) return null;

    const [fault, first, ...words] = value.split(" ");
    const amount = Number(first);
    const names = words.at(-1)!.split("+");
    const hosts = [...run.machines.values()].filter(
      ({ name, main }) => main && names.includes(name),
    );
    if (hosts.length < names.length) return null;

    if (fault === "partition" || fault === "oneWay") return this.#cut(fault, names, amount, words);
    if (fault === "crash") return this.#crash(hosts[0]!, amount);
    if (fault === "duplicate") return this.#repeat(hosts[0]!, Number(words[0]) - 1, amount);
    return () => slowDown(run, hosts, Number(words[0]), amount);
  }

  #cut(fault: "partition" | "oneWay", side: readonly string[], duration: number, words: string[]) {
    const { budgets } = this.#faults;
    const charged = side.find((name) => budgets.allows(fault, name));
    if (charged === undefined) return null;

    return (): void => {
      budgets.spend(fault, charged);
      this.#heal();
      const heal = this.#faults.partition(duration, words, "for up to");
      this.#partition = { until: this.#run.now + duration, heal };
    };
  }

  #heal(): void {
    this.#partition?.heal();
    this.#partition = null;
  }

  #crash(host: Machine, downtime: number) {
    const { budgets } = this.#faults;
    if (!host.hasStarted || host.incarnation === null || !budgets.allows("crash", host.name))
      return null;

    return (): void => {
      budgets.spend("crash", host.name);
      this.#faults.crash(host, "crash", downtime);
    };
  }

  #repeat(host: Machine, start: number, count: number) {
    const messages = repeatableMessages(host).slice(start, start + count);
    const senders = messages.map(({ from }) => from.name);
    if (messages.length < count || !this.#faults.budgets.allowsAll("duplicate", senders))
      return null;

    return (): void => {
      for (const message of messages) repeatMessage(message, LATENCY);
    };
  }
}
