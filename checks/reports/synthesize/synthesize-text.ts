/**
 * Renders the report of `synthesize` for a terminal: the agreement algorithm that the solver found,
 * as if-then rules for each node, or the finding that no algorithm exists.
 */
import { counted, listed } from "../../base/text.ts";
import type { BitTable, SynthesizeReport } from "../../results/synthesize-report.ts";
import { headLines, rowLines } from "../render/summary-text.ts";
import type { Row } from "../render/summary.ts";
import { nonBreaking, paragraphs, wrapText } from "../render/terminal.ts";

const SETTINGS: Readonly<Record<SynthesizeReport["problem"], readonly Row[]>> = {
  generals: [
    ["silence", "is read as 0, so it is no third symbol"],
    ["agreement", "all loyal lieutenants decide the same"],
    ["validity", "they obey a loyal commander, whose input is 1 for attack"],
  ],
  "two-generals": [
    ["silence", "means that a message is lost, so it is no third symbol"],
    ["agreement", "both decide the same"],
    ["validity", "they retreat if both inputs are 0, and attack if both are 1 and nothing is lost"],
  ],
};

const ALGORITHMS =
  "deterministic and synchronous; in a round, a node sends one bit to each other; each bit and " +
  "decision is any function of the node's input and of all that it has received";

export const synthesizeText = (report: SynthesizeReport, verbose = false): string => {
  const { problem, rounds, attempts, algorithm } = report;
  const head = headLines({
    title: problem,
    bounds: [`at most ${counted(rounds, "round")}`],
    setting: [["algorithms", ALGORITHMS], ...SETTINGS[problem]],
  });
  const rows = attempts.map((attempt): Row => {
    const size = ` (${counted(attempt.unknowns, "variable")}, ${counted(attempt.runs, "run")})`;
    return [
      counted(attempt.rounds, "round"),
      (attempt.exists ? "found" : "none") + (verbose ? size : ""),
    ];
  });
  if (verbose && algorithm) rows.push(["verified", `in ${counted(algorithm.states, "state")}`]);

  const sections = algorithm ? algorithmSections(algorithm.tables) : [];
  return `${paragraphs([head, rowLines(rows), ...sections])}\n`;
};

const algorithmSections = (tables: readonly BitTable[]): readonly (readonly string[])[] => [
  ["A[k] is the bit from A in round k. A node otherwise sends 0, and retreats."],
  ...[...Map.groupBy(tables, ({ node }) => node)].map(([node, nodeTables]) => {
    const used = nodeTables.filter(({ ones }) => ones.length > 0);
    const rules = Map.groupBy(used, ({ message, ones }) => `${message?.round} ${ones.join()}`);
    return used.length === 0 ? [] : [node, ...[...rules.values()].flatMap(ruleLines)];
  }),
];

/**
 * Renders when a node of a synthesised algorithm sends the bit 1, or decides to attack:
 * `in round 1 sends 1 to B and C if ...`.
 * @param tables the truth table of that condition for each receiver (here B and C). The tables must
 * differ only in their receiver.
 */
const ruleLines = (tables: readonly BitTable[]): readonly string[] => {
  const { message, reads, ones } = tables[0]!;
  const receivers = listed(tables.flatMap((table) => table.message?.to ?? []));
  const action = message ? `in round ${message.round} sends 1 to ${receivers}` : "attacks";
  const conditions = ones.map((pattern) =>
    reads
      .map((name, index) =>
        nonBreaking(`${name} ${pattern[index] === "x" ? "is lost" : `= ${pattern[index]}`}`),
      )
      .filter((_, index) => pattern[index] !== "-")
      .join(" and "),
  );

  if (conditions.length === 1) return [wrapText("  ", `${action} if ${conditions[0]}`, 6)];
  return [
    `  ${action}`,
    ...conditions.map((condition, index) =>
      wrapText(index === 0 ? "    if " : "    or ", condition),
    ),
  ];
};
