/** Words the answers with which `compare` and `split-brain` end. */
import { commandLine, counted, listed, nonEmptyTexts } from "../../base/text.ts";
import type {
  ComparedProtocol,
  PartitionedElection,
  SideBySide,
} from "../../results/compare-report.ts";
import type { Ending } from "../render/ending.ts";
import { isSplitBrain, partitionResultsOf } from "./split-brain-text.ts";

const PARTITION_EFFECTS: Readonly<Record<NonNullable<ComparedProtocol["loss"]>, string>> = {
  nothing: "stops neither side",
  "smaller-side": "can block the smaller side",
  "side-without-leader": "can block the side without the leader",
  "any-side": "can block either side",
  agreement: "can break agreement",
};

export const protocolEnding = (protocol: ComparedProtocol): Ending => {
  const { model, servers, messages, mayStop, mayLie, loss } = protocol;
  const findings = nonEmptyTexts([
    messages !== null && `a first decision takes ${counted(messages, "message")}`,
    mayStop !== null && `${mayStop} of ${servers.length} servers may crash`,
    typeof mayLie === "number" && `${mayLie} may lie`,
    loss !== null && `a partition ${PARTITION_EFFECTS[loss]}`,
  ]);
  return {
    subject: model,
    result: findings.join("; ") || "nothing was measured",
    next: { text: "see the catalogue's protocols side by side:", lines: [commandLine("compare")] },
  };
};

export const protocolsEnding = (protocols: readonly ComparedProtocol[]): Ending => {
  const surviving = protocols.filter(({ mayStop }) => (mayStop ?? 0) > 0);
  const byzantine = protocols.filter(({ mayLie }) => typeof mayLie === "number" && mayLie > 0);
  const unsafe = protocols.filter(({ loss }) => loss === "agreement").map(({ model }) => model);
  return {
    subject: counted(protocols.length, "protocol"),
    result: `${surviving.length} found to tolerate a crash, and ${byzantine.length} a lying server`,
    details: unsafe.length === 0 ? [] : [`A partition can break agreement in ${listed(unsafe)}.`],
    next: {
      text: "see the runs behind a row:",
      lines: [commandLine("compare", unsafe[0] ?? protocols[0]!.model)],
    },
  };
};

export const sideBySideEnding = ({ model, sides }: SideBySide): Ending => ({
  subject: model,
  result:
    sides
      .flatMap(({ title, violated, run }) =>
        run === null ? [] : `"${title}" violates ${violated}`,
      )
      .join("; ") || "no violation was found",
  notCovered: ["anything beyond the bounds of these scenarios"],
  next: {
    text: "see the bounds of each:",
    lines: sides.map(({ scenario }) =>
      commandLine("check", model, "--scenario", scenario, "--continue"),
    ),
  },
});

const partitionsOf = (election: PartitionedElection) =>
  partitionResultsOf(election).flatMap(({ cuts }) => cuts);

const PREVENTION = {
  text: "see how split brain is prevented:",
  lines: [commandLine("check", "--all", "failover")],
};

/** @param settings the results of one election, for each setting in which it was tried. */
export const electionEnding = (
  settings: readonly PartitionedElection[],
  verbose: boolean,
): Ending => {
  const partitions = settings.flatMap(partitionsOf);
  const hasMoreRuns = !verbose && partitions.some(({ leaders }) => leaders);
  const prevention = partitions.some(isSplitBrain) ? PREVENTION : undefined;
  return {
    subject: settings[0]!.model,
    result: settings.map(electionAnswer).join("; "),
    next: hasMoreRuns
      ? { text: "add --verbose to see a run for each size of the sides" }
      : prevention,
  };
};

const electionAnswer = (election: PartitionedElection): string => {
  const partitions = partitionsOf(election);
  const split = partitions.filter(isSplitBrain).length;
  const onOneSide = partitions.filter((partition) => partition.onOneSide).length;
  const leaderless = partitions.filter(({ leaders }) => leaders === 0).length;
  const unknown = partitions.filter(({ leaders }) => leaders === null).length;
  const decided = counted(partitions.length - unknown, "partition");
  return nonEmptyTexts([
    election.setting !== undefined && `with ${election.setting}`,
    split > 0 && `it can elect two leaders (a split brain) in ${split} of ${decided}`,
    split === 0 && unknown < partitions.length && `no split brain in ${decided}`,
    onOneSide > 0 && `two leaders on one side in ${onOneSide}`,
    leaderless > 0 && `no leader at all in ${leaderless}`,
    unknown > 0 && `no answer for ${counted(unknown, "partition")}`,
  ]).join(", ");
};

export const electionsEnding = (elections: readonly PartitionedElection[]): Ending => {
  const split = elections.filter((election) => partitionsOf(election).some(isSplitBrain));
  const names = split.map(({ model, setting }) => (setting ? `${model} (${setting})` : model));
  return {
    subject: counted(elections.length, "election"),
    result:
      split.length === 0
        ? "no split brain was found"
        : `${listed(names)} can elect two leaders in a partition (a split brain)`,
    next: {
      text: "see the runs behind a row:",
      lines: [commandLine("split-brain", (split[0] ?? elections[0]!).model)],
    },
  };
};
