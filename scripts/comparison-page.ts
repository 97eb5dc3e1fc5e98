/**
 * Generates `docs/COMPARISON.md`: what a decision takes in each protocol of the catalogue that
 * decides something, and what faults take from it, with the runs.
 */
import { fileURLToPath } from "node:url";
import { commandLine } from "../checks/base/command-line.ts";
import { check } from "../checks/index.ts";
import { GENERATED } from "../checks/reports/protocol-page/page.ts";
import {
  assumedOf,
  cellsOf,
  COLUMNS,
  evidenceOf,
  HEADS,
} from "../checks/reports/terminal/compare-text.ts";
import { sideBySideText } from "../checks/reports/terminal/side-by-side-text.ts";
import { block, tableOf } from "../checks/reports/text/markdown.ts";
import { comparedProtocol, type ComparedProtocol } from "../checks/analyses/compare/compare.ts";
import { sideBySide } from "../checks/analyses/compare/side-by-side.ts";
import { agreements, capAndBase, leftOut } from "../models/compare.ts";
import { catalogue, groups } from "../models/index.ts";

export const COMPARISON: string = fileURLToPath(new URL("../docs/COMPARISON.md", import.meta.url));

export const comparisonPage = async (): Promise<string> => {
  const protocols: ComparedProtocol[] = [];
  const modelOf = ({ model }: { readonly model: string }) =>
    catalogue.find(({ name }) => name === model)!;
  for (const agreement of agreements)
    protocols.push(await comparedProtocol(modelOf(agreement), agreement, check));
  const registers = await sideBySide(modelOf(capAndBase), capAndBase, check);
  const paragraphs = [
    "# Protocols that decide",
    WHAT,
    tableOf(HEADS, protocols.map(rowOf)).join("\n"),
    COLUMNS.map(([head, meaning]) => `- **${head}**: ${meaning}`).join("\n"),
    ...protocols.flatMap(assumedOf),
    SAID,
    "## Which one?",
    CHOICE,
    "## CAP and BASE",
    `\`${commandLine("compare", capAndBase.model)}\` shows what a cut takes from a register:`,
    block("text", sideBySideText(registers).trimEnd()).join("\n"),
    "## Not in the table",
    [...leftOut, ...notAsked()].map(leftOutText).join("\n"),
    "## The runs",
    ...protocols.flatMap(runsOf),
    "---",
    GENERATED,
  ];
  return `${paragraphs.join("\n\n")}\n`;
};

const WHAT =
  "When does a server know what is decided, and what does that take? The checker looked for a " +
  "shortest run to a decision, and then for what is still possible if servers stop for ever, or " +
  "one is cut off, after any step of that run. Each row leads to its run. " +
  "`npx strategos compare` computes the table again. Protocols of " +
  "[the catalogue](protocols/README.md) that are not in it are listed below, with the reason.";

const CHOICE = tableOf(
  ["to agree on", "among servers that stop", "if some may lie"],
  [
    [
      "one transaction of several databases",
      "two-phase-commit; presumed-abort writes less to disks; try-confirm-cancel where work can " +
        "be undone; three-phase-commit only where a timeout is a crash for certain",
      "",
    ],
    [
      "the latest value, without an order of steps",
      "quorum-register: it needs no leader, but is no consensus, and cannot compare and set",
      "",
    ],
    ["one value for ever", "paxos", "reliable-broadcast, if one server proposes"],
    [
      "a log of commands",
      "raft; multi-paxos and zab cost the same once they have a leader",
      "pbft, tendermint; hotstuff needs fewer messages the more servers there are",
    ],
  ],
).join("\n");

const SAID =
  "So Paxos promises no less than Raft and ZAB: no two servers ever decide differently, and any " +
  "majority can go on. In PBFT, HotStuff and Tendermint no two servers decide differently " +
  "although another one lies, and they need four servers for that instead of three.\n\n" +
  "Multi-Paxos, Raft and ZAB elect a leader first. Once they have one, a decision takes fewer " +
  "messages than in two-phase commit, which needs an answer from every participant and may have " +
  "to wait for its coordinator.";

/** Models that are neither compared nor left out for a reason. */
const notAsked = (): typeof leftOut => {
  const named = new Set([
    ...agreements.map(({ model }) => model),
    ...leftOut.flatMap(({ names }) => names),
  ]);
  const names = groups
    .filter(({ purpose }) => !named.has(purpose))
    .flatMap(({ models }) => models.map(({ name }) => name))
    .filter((name) => !named.has(name));
  return names.length === 0 ? [] : [{ names, because: "nobody has asked them yet." }];
};

const leftOutText = ({ names, because }: (typeof leftOut)[number]): string => {
  const linked = names.map((name) =>
    groups.some(({ purpose }) => purpose === name) ? name : `[${name}](protocols/${name}.md)`,
  );
  return `- ${linked.join(", ")}: ${because}`;
};

const rowOf = (protocol: ComparedProtocol): readonly string[] => {
  const [name, ...cells] = cellsOf(protocol);
  return [
    `[${name}](#${name})`,
    ...cells.map((cell) => (cell === "agreement" ? `**${cell}**` : cell)),
  ];
};

const runsOf = (protocol: ComparedProtocol): readonly string[] => [
  `### ${protocol.model}`,
  `${protocol.because} \`${commandLine("compare", protocol.model)}\` shows it again.`,
  ...evidenceOf(protocol).map((lines) => block("text", lines.join("\n")).join("\n")),
];
