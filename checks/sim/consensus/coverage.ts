/** Says what a consensus test has left unchecked, so that its pass claims no more than it earned. */
import { nonEmptyTexts } from "../../base/text.ts";
import { LASTING_FAULTS, type LastingFault } from "../../results/constants.ts";
import type { WorldAssumption } from "../kernel/caveats.ts";
import { faultsOf } from "../kernel/faults.ts";
import type { Run } from "../kernel/interfaces.ts";
import { GOROUTINE_STALL, MEMBERSHIP_REQUEST } from "../kernel/marks.ts";
import type { ObservedNode, SearchCoverage } from "../world/consensus-state.ts";
import type { Properties } from "../world/properties.ts";
import { ENCODED_FIELD, RECEIVED_LIE, VISIBLE_INTEGER } from "./lies/liars.ts";
import { hasOwnSignatures } from "./lies/own-signatures.ts";
import { IDEAL_SIGNATURE } from "./lies/signatures.ts";
import { followerTally, unservingNodes } from "./node-service.ts";
import { outageTalliesOf } from "./outage.ts";
import { CHANGE_IN_OUTAGE, confirmedTally, JOINT_CHANGE } from "./served.ts";
import type { ContractSettings } from "./settings.ts";
import { SENT_SNAPSHOT } from "./state-machine.ts";
import { ELECTION_SAFETY, EXCLUSIVE_LEADER } from "./violations.ts";

export const NO_LEADER = "no `status` ever reported its node as the leader";

export const activeNodesOf = (nodes: readonly ObservedNode[]): string[] => {
  const applying = nodes.filter(({ isByzantine, mostApplied }) => !isByzantine && mostApplied > 0);
  const sending = nodes.filter(({ isByzantine, hasSent }) => isByzantine && hasSent);
  return [...(applying.length > 1 ? applying : []), ...sending].map(({ name }) => name);
};

/** Lists why a search has tested too little, apart from a log without any commit. */
export const contractVacuity = (
  { contract, liars, twins }: ContractSettings,
  nodes: readonly ObservedNode[],
  { declared, selected }: Properties,
  { marks, activeNodes }: SearchCoverage,
): string[] => {
  const reasons = [];
  const checksLeaders = selected.some(
    ({ name }) => name === ELECTION_SAFETY || name === EXCLUSIVE_LEADER,
  );
  if ((contract === "election" || checksLeaders) && !marks.get("election")) reasons.push(NO_LEADER);
  if (declared.length === 0)
    reasons.push("the election has no property: report a `term`, or set `exclusiveLeader`");

  const applying = nodes.filter(({ name, isByzantine }) => !isByzantine && activeNodes.has(name));
  if (contract === "log" && applying.length < 2)
    reasons.push(
      "no two correct nodes applied a command, so none could disagree: call node.apply on every node",
    );
  for (const { name, isByzantine } of nodes)
    if (isByzantine && !activeNodes.has(name))
      reasons.push(
        `the ${twins > 0 ? "twin" : "liar"} ${name} never sent a message through node.send or node.call`,
      );
  if (liars > 0 && reasons.length === 0 && !marks.has(RECEIVED_LIE))
    reasons.push(
      "no lie reached a correct node: send each message as an object or as JSON, and not as bytes, and make more than a few runs",
    );
  return reasons;
};

/** Records the assumptions that follow from the options, at the end of a run. */
export const assumeSettings = (
  run: Run,
  { twins, liars, links, storage, progress, start, go, goroutines }: ContractSettings,
  nodes: readonly ObservedNode[],
): void => {
  const { budgets } = faultsOf(run);
  if (liars > 0) run.assume({ kind: "liars" }, "pass");
  else if (twins > 0) run.assume({ kind: "twins" }, "pass");
  if (go !== undefined)
    run.assume({ kind: goroutines ? "uninterrupted-goroutines" : "real-go-clock" }, "pass");
  if (goroutines)
    for (const kind of ["blocked-goroutines", "steady-map-order"] as const)
      run.assume({ kind }, "pass");
  if (start === undefined && nodes.some(({ name }) => budgets.covers("clockJump", name)))
    run.assume({ kind: "monotonic-program" }, "pass");
  if (links === "ordered" || links === "reliable")
    run.assume({ kind: "ordered-links", isLossless: links === "reliable" }, "pass");
  if (storage === "none" && !budgets.covers("restart", nodes[0]!.name))
    run.assume({ kind: "crash-stop" }, "pass");
  if (storage === "state") run.assume({ kind: "durable-state-machine" });
  if (progress !== "all")
    run.assume({ kind: "weak-progress", isChecked: progress === "some" }, "pass");
  if (
    nodes.some(({ name, machine }) => machine.disk !== null && !budgets.covers("powerLoss", name))
  )
    run.assume({ kind: "no-power-loss" }, "pass");
};

/** Records the assumptions that follow from the operations of a node that has started. */
export const assumeOperations = (
  run: Run,
  { contract, progress, atMostOnce, retries, start }: ContractSettings,
  { name }: ObservedNode,
  offersReads: boolean,
): void => {
  if (contract === "election") return;
  if (atMostOnce && !retries) run.assume({ kind: "no-client-retries" }, "pass");
  if (!offersReads) return;

  const { budgets } = faultsOf(run);
  if (progress !== "none" && !run.compatibility.hasFullContract)
    run.assume({ kind: "unanswered-reads" }, "pass");
  const isProgram = start === undefined;
  if (!budgets.covers("clockDrift", name) || !(isProgram || budgets.covers("clockJump", name)))
    run.assume({ kind: "steady-clocks", isProgram }, "pass");
};

/** The optional features of a replicated log, by the kind of mark that shows their use. */
const FEATURES = {
  election: "leaders",
  acknowledgement: "replies to clients",
  read: "reads",
  restore: "restored snapshots",
  membership: "membership changes",
};

const OUTAGE_NAMES: Readonly<Record<LastingFault, string>> = {
  crash: "crash",
  partition: "partition",
  oneWay: "one-way partition",
  partial: "partial partition",
};

type Marks = ReadonlyMap<string, number>;

/** Lists what no run with these marks has tested, although some code would need it. */
export const untestedAssumptions = (
  settings: ContractSettings,
  marks: Marks,
  minVoters: number,
): WorldAssumption[] => [
  ...(settings.progress === "none" ? [] : untestedOutages(marks)),
  ...(settings.contract === "log" ? untestedFeatures(marks) : []),
  ...untestedFollowers(settings, marks),
  ...unservingNodes(marks),
  ...(settings.liars > 0 ? untestedLies(marks) : []),
  ...(settings.goroutines && !marks.has(GOROUTINE_STALL) ? [{ kind: "no-stalls" } as const] : []),
  ...(marks.has("restore") && !marks.has(SENT_SNAPSHOT)
    ? [{ kind: "no-sent-snapshot" } as const]
    : []),
  ...unreadResults(marks),
  ...(marks.has("transfer") ? [{ kind: "unchecked-transfers" } as const] : []),
  ...(marks.has(MEMBERSHIP_REQUEST) ? untestedChanges(settings, marks, minVoters) : []),
];

/** Counts the promises of an operation that resolve to an object, a number or a text. */
export const unreadTally = (operation: string) => `unread ${operation}` as const;

/** Such a result may stand for a commit or for a refusal, unless the operation also gives `true`. */
const unreadResults = (marks: Marks): WorldAssumption[] =>
  (["propose", "addMember", "removeMember", "addLearner", "changeMembers"] as const)
    .filter((operation) => marks.has(unreadTally(operation)))
    .filter((name) => !marks.has(name === "propose" ? "acknowledgement" : confirmedTally(name)))
    .map((operation) => ({ kind: "unread-results", operation }));

const untestedLies = (marks: Marks): WorldAssumption[] => [
  ...(marks.has(VISIBLE_INTEGER) && !marks.has(ENCODED_FIELD)
    ? []
    : [{ kind: "opaque-messages" } as const]),
  ...untestedSignatures(marks),
];

const untestedSignatures = (marks: Marks): WorldAssumption[] => {
  if (hasOwnSignatures(marks)) return [{ kind: "real-signatures" }];
  return marks.has(IDEAL_SIGNATURE) ? [] : [{ kind: "unsigned-messages" }];
};

const untestedOutages = (marks: Marks): WorldAssumption[] => {
  const unseen = LASTING_FAULTS.filter((fault) => !marks.has(outageTalliesOf(fault).all));
  if (unseen.length === LASTING_FAULTS.length) return [{ kind: "no-outage" }];
  const faults = unseen.map((fault) => OUTAGE_NAMES[fault]);
  return faults.length === 0 ? [] : [{ kind: "untested-outages", faults }];
};

const untestedFeatures = (marks: Marks): WorldAssumption[] => {
  const common = Object.entries(FEATURES).flatMap(([kind, name]) => (marks.get(kind) ? [] : name));
  const hasChanges = marks.has("membership");
  const advanced = nonEmptyTexts([
    !marks.has("transfer") && "transfers of leadership",
    hasChanges && !marks.has(confirmedTally("addLearner")) && "learners",
    hasChanges && !marks.has(JOINT_CHANGE) && "joint changes",
  ]);
  return [common, advanced]
    .filter((features) => features.length > 0)
    .map((features) => ({ kind: "untested-features", features }));
};

const untestedFollowers = (
  { contract, clients, progress }: ContractSettings,
  marks: Marks,
): WorldAssumption[] => {
  if (contract !== "log" || clients !== "any" || progress !== "all") return [];
  const requests = nonEmptyTexts([
    !marks.has(followerTally("command")) && "commands",
    marks.has("read") && !marks.has(followerTally("read")) && "reads",
  ]);
  return requests.length === 0 ? [] : [{ kind: "idle-followers", requests }];
};

const untestedChanges = (
  { byzantine }: ContractSettings,
  marks: Marks,
  minVoters: number,
): WorldAssumption[] => [
  ...(marks.has(CHANGE_IN_OUTAGE) ? [] : [{ kind: "unchecked-changes" } as const]),
  { kind: "kept-storage" },
  ...(minVoters > 1 && byzantine === 0
    ? [{ kind: "least-voters", count: minVoters } as const]
    : []),
];
