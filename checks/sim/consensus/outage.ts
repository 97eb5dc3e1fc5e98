/**
 * The *lasting outage* of a run: once the other faults are over, as many nodes as the cluster must
 * tolerate are lost for good.
 *
 * The search chooses it at the start of the run, as in `lasting outage #1=crash leader`. The last
 * word names the first victim: the leader at that later time, or a node. The run's seed
 * draws the others. So the choice keeps its meaning when shrinking changes who leads.
 */
import { Random } from "../../base/random.ts";
import { listed } from "../../base/text.ts";
import type { LastingFault } from "../../results/constants.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Run } from "../kernel/interfaces.ts";
import { kill } from "../kernel/lifecycle.ts";
import { partition } from "../kernel/link.ts";
import { tally } from "../kernel/marks.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import type { MemberChanges } from "./membership.ts";

/** The tallies of the survived outages, and of those among them that hit the leader. */
export const outageTalliesOf = (fault: LastingFault) => ({
  all: `lasting ${fault}` as const,
  ofLeader: `lasting ${fault} of leader` as const,
});

const LEADER = "leader";
/** Keeps the draw of the victims independent of the seed's other uses. */
const VICTIM_STREAM = 7;

export class LastingOutage {
  readonly fault: LastingFault;
  /** The identities that the outage has hit. */
  victims: readonly string[] = [];
  readonly #run: Run;
  /** The word `from` or `to` if a partition blocks only the messages from, or to, its victim. */
  readonly #direction: string;
  readonly #first: string;
  #hasHitLeader = false;

  /** Lets the search choose the outage of a run. Returns null if the run has none. */
  static choose(run: Run, faults: readonly LastingFault[], ids: readonly string[]) {
    const { budgets } = faultsOf(run);
    const forms = faults
      .filter((fault) => !hasBudget(fault) || ids.some((id) => budgets.covers(fault, id)))
      .flatMap((fault) => (fault === "oneWay" ? ["oneWay from", "oneWay to"] : fault));
    if (forms.length === 0) return null;

    const menu = forms.map((form) => [LEADER, ...ids].map((first) => `${form} ${first}`));
    const value = run.choices.choose(
      run.choices.point("lasting outage", {
        kind: "outcome",
        menu: () => menu,
        allows: (given) => menu.flat().includes(given),
        draw: (random) =>
          `${random.pick(forms)} ${random.next() < 0.6 ? LEADER : random.pick(ids)}`,
      }),
    );
    return value === null ? null : new LastingOutage(run, value.split(" "));
  }

  private constructor(run: Run, words: readonly string[]) {
    this.#run = run;
    this.fault = words[0] as LastingFault;
    this.#direction = words[1]!;
    this.#first = words.at(-1)!;
  }

  /**
   * Injects the outage, as far as the configuration and the budgets allow. Returns whether they do.
   * @param lost the identities that already count against the tolerance.
   * @param leader the node that was elected last, if any.
   */
  begin(
    nodes: readonly ObservedNode[],
    members: MemberChanges,
    lost: ReadonlySet<string>,
    leader: string | null,
  ): boolean {
    const ids = this.#chooseVictims(nodes, members, lost, leader);
    const victims = nodes.filter(({ id, machine }) => ids.includes(id) && machine.incarnation);
    const names = victims.map(({ name }) => name);
    const bridge = members.voters.find((id) => !ids.includes(id) && !lost.has(id));
    if (victims.length === 0 || bridge === undefined || !this.#tryCharge(names)) return false;

    this.victims = ids;
    this.#hasHitLeader = ids.includes(leader!);
    // Under a partial partition, only the node that reaches both sides must keep up.
    const affected = this.fault === "partial" ? nodes.filter(({ id }) => id !== bridge) : victims;
    for (const node of affected) node.outage = this.fault;

    if (this.fault === "crash")
      for (const { machine } of victims) kill(machine, "crash", "crashes, and stays down");
    else this.#cut(names, bridge);
    return true;
  }

  /** Counts the outage for the report. Call it once the cluster has served despite it. */
  recordSurvival(): void {
    const { all, ofLeader } = outageTalliesOf(this.fault);
    tally(this.#run, all);
    if (this.#hasHitLeader) tally(this.#run, ofLeader);
  }

  #chooseVictims(
    nodes: readonly ObservedNode[],
    members: MemberChanges,
    lost: ReadonlySet<string>,
    leader: string | null,
  ): readonly string[] {
    const random = new Random(this.#run.seed, VICTIM_STREAM);
    const voters = [...members.voters];
    const named = this.#first === LEADER ? leader : this.#first;
    // The loss of a node tests nothing unless it leads or votes.
    const ranked = named !== null && (named === leader || voters.includes(named)) ? [named] : [];
    while (voters.length > 0) ranked.push(...voters.splice(random.below(voters.length), 1));

    const { budgets } = faultsOf(this.#run);
    const isAllowed = (ids: readonly string[]): boolean => {
      const names = nodes.filter(({ id }) => ids.includes(id)).map(({ name }) => name);
      const isInBudget = this.fault !== "crash" || budgets.allowsAll("crash", names);
      return isInBudget && members.tolerates(new Set([...lost, ...ids]));
    };
    const victims: string[] = [];
    for (const id of new Set(ranked)) if (isAllowed([...victims, id])) victims.push(id);
    return this.fault === "partial" ? victims.slice(0, 1) : victims;
  }

  #tryCharge(names: readonly string[]): boolean {
    const { fault } = this;
    if (!hasBudget(fault)) return true;

    const { budgets } = faultsOf(this.#run);
    const charged = fault === "crash" ? names : names.slice(0, 1);
    const isListed = budgets
      .sides(fault)
      ?.some((side) => side.toSorted().join() === names.toSorted().join());
    if (isListed === false || !budgets.allowsAll(fault, charged)) return false;

    for (const name of charged) budgets.spend(fault, name);
    return true;
  }

  #cut(side: readonly string[], bridge: string): void {
    const run = this.#run;
    const { fault } = this;
    partition(run, (from, to) => {
      const leaves = side.includes(from.name);
      if (leaves === side.includes(to.name)) return false;
      if (fault === "partial") return from.name !== bridge && to.name !== bridge;
      return fault === "partition" || leaves === (this.#direction === "from");
    });

    const others = fault === "partial" ? `all others but ${bridge}` : "all others";
    const [kind, label] =
      fault === "oneWay"
        ? (["one-way", `blocks messages ${this.#direction} ${listed(side)}`] as const)
        : (["partition", `partitions ${listed(side)} from ${others}`] as const);
    run.log?.add({ time: run.now, kind, host: null, side, label: `${label} for good` });
  }
}

/** The other two faults occur only if the user names them, and so need no budget. */
const hasBudget = (fault: LastingFault) => fault === "crash" || fault === "partition";
