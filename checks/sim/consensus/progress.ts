/** The liveness of the contract: what the nodes must achieve once the faults are over. */
import { counted, grouped, listed } from "../../base/text.ts";
import type { Run } from "../kernel/interfaces.ts";
import type { ObservedNode } from "../world/consensus-state.ts";
import type { AgreedLog } from "./agreed-log.ts";
import { isLeading, type Leaders } from "./leaders.ts";
import type { MemberChanges } from "./membership.ts";
import type { ContractSettings } from "./settings.ts";

/** An election has settled once its leader has lasted for this many election timeouts. */
const STABLE_TIMEOUTS = 3;

interface Cluster {
  readonly nodes: readonly ObservedNode[];
  readonly log: AgreedLog;
  readonly leaders: Leaders;
  readonly members: MemberChanges;
}

export class ClusterRecovery {
  readonly #run: Run;
  readonly #settings: ContractSettings;
  readonly #cluster: Cluster;

  constructor(run: Run, settings: ContractSettings, cluster: Cluster) {
    this.#run = run;
    this.#settings = settings;
    this.#cluster = cluster;
  }

  get isComplete(): boolean {
    return this.#stall() === null;
  }

  /** The sentence for a run whose time to recover is up. */
  get reason(): string {
    const end = `the faults are over, but at ${grouped(Math.floor(this.#run.now))} ms`;
    return `${end} ${this.#stall()}; if recovery is only slow, raise \`settle\``;
  }

  /** Says why the cluster has not recovered from its faults yet; null if it has, or cannot. */
  #stall(): string | null {
    const { contract, progress, nodes: size, twins, electionTimeout } = this.#settings;
    const { nodes, log, leaders, members } = this.#cluster;
    // An exit is the code's own doing, so unlike a crash it excuses no stall.
    const crashed = nodes.filter(
      ({ machine, phase }) => machine.incarnation === null && phase !== "exited",
    );
    const tolerated = twins > 0 || members.hasChanged ? 0 : (size - 1) >> 1;
    if (crashed.length > tolerated) {
      this.#run.assume({ kind: "lost-quorum" }, "pass");
      return null;
    }

    if (progress === "all" && members.hasChanged)
      this.#run.assume({ kind: "uncertain-members" }, "pass");
    const required = nodes.filter(
      (node) =>
        progress === "all" &&
        !node.isByzantine &&
        !crashed.includes(node) &&
        members.isCertainMember(node.id),
    );
    const exited = required.find(({ phase }) => phase === "exited");
    if (exited !== undefined) return `${exited.name} has exited`;
    const starting = required.find(({ phase }) => phase === "starting");
    if (starting !== undefined) return `the \`start\` of ${starting.name} has not returned`;
    if (contract === "log") return logStall(log, required);

    const lasted = this.#run.now - (leaders.electedAt ?? 0);
    return electionStall(nodes, required, lasted >= STABLE_TIMEOUTS * electionTimeout);
  }
}

const namesOf = (nodes: readonly ObservedNode[]): string => listed(nodes.map(({ name }) => name));

/**
 * Says why a log has not recovered yet; null if it has.
 * @param required the nodes that must apply a command that was proposed after the faults.
 */
const logStall = (log: AgreedLog, required: readonly ObservedNode[]): string | null => {
  if (log.recoveryIndex === Infinity) return "no new command is committed";

  const lagging = required.find(({ applied }) => applied.length < log.recoveryIndex);
  if (lagging === undefined) return null;
  return `${lagging.name} has applied only ${lagging.applied.length} of ${counted(log.entries.length, "command")}`;
};

/**
 * Says why an election has not settled yet; null if it has.
 * @param required the nodes that must follow the leader, if they report whom they follow.
 * @param isStable whether the latest election is long enough ago.
 */
const electionStall = (
  nodes: readonly ObservedNode[],
  required: readonly ObservedNode[],
  isStable: boolean,
): string | null => {
  const claimants = nodes.filter(isLeading);
  const correct = claimants.filter(({ isByzantine }) => !isByzantine);
  const elected = correct[0] ?? claimants[0];
  if (elected === undefined) return "no node leads";
  if (correct.length > 1) return `${namesOf(correct)} lead at the same time`;

  const stray = required.find(
    ({ id, status: { leader } }) =>
      id !== elected.id && leader !== undefined && leader !== elected.id,
  );
  if (stray !== undefined)
    return `${elected.name} leads, but ${stray.name} follows ${stray.status.leader ?? "nobody"}`;
  return isStable ? null : "elections go on";
};
