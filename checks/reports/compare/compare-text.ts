/**
 * Renders the report of `compare`: a table of protocols by message cost and fault tolerance, or one
 * protocol in detail. The HTML page uses the same phrases.
 */
import { counted, nonEmptyTexts, sanitize } from "../../base/text.ts";
import type { ComparedProtocol, Remaining } from "../../results/compare-report.ts";
import { assumingText } from "../check/caveats.ts";
import { alignColumns, paint, paragraphs, wrapText } from "../render/terminal.ts";
import { briefText } from "../trace/counterexample-text.ts";

/** Header and legend entry of each column of the comparison table, after the protocol name. */
export const COLUMNS: readonly (readonly [head: string, meaning: string])[] = [
  [
    "messages",
    "messages between servers until the first decision, including the election if the model " +
      "has one.",
  ],
  ["chain", "the longest causal chain of these messages (message delays)."],
  ["next", "messages of the next decision, under the same leader if there is one."],
  [
    "may crash",
    "crashes tolerated: if any this many servers crash, at any time, another server can " +
      "still decide. Their messages in flight may be lost.",
  ],
  [
    "may lie",
    "Byzantine servers tolerated: with any this many, no two others decide differently under the " +
      "first leader. A dash: the model has no Byzantine faults.",
  ],
  [
    "no leader",
    "whether the others can always decide if the leader crashes. The leader is the server that " +
      "takes the first step, such as a coordinator.",
  ],
  [
    "partition costs",
    "what is lost while any one server is partitioned away: agreement, or progress on one side.",
  ],
];

export const HEADS: readonly string[] = ["protocol", ...COLUMNS.map(([head]) => head)];

const LOSSES: Readonly<Record<NonNullable<ComparedProtocol["loss"]>, string>> = {
  nothing: "nothing",
  "smaller-side": "smaller side",
  "side-without-leader": "leaderless side",
  "any-side": "either side",
  agreement: "agreement",
};

/** Returns a protocol's row of the comparison table, in the order of `HEADS`. */
export const cellsOf = (protocol: ComparedProtocol): readonly string[] => {
  const { model, servers, messages, chain, next, mayStop, mayLie, withoutLeader, loss } = protocol;
  const orUnknown = <T>(value: T | null, text: (value: T) => string): string =>
    value === null ? "unknown" : text(value);
  const ofServers = (count: number): string => `${count} of ${servers.length}`;
  return [
    sanitize(model),
    orUnknown(messages, String),
    orUnknown(chain, String),
    orUnknown(next, String),
    orUnknown(mayStop, ofServers),
    orUnknown(mayLie, (count) => (count === "not-modelled" ? "–" : ofServers(count))),
    orUnknown(withoutLeader, (decide) => (decide ? "decides" : "may block")),
    orUnknown(loss, (what) => LOSSES[what]),
  ];
};

/** Returns a sentence on the assumptions behind a protocol's Byzantine fault tolerance, if any. */
export const toleranceAssumptions = (protocol: ComparedProtocol): readonly string[] =>
  protocol.assumptions === undefined
    ? []
    : [
        sanitize(
          `In ${protocol.model} this many Byzantine servers are tolerated${assumingText(protocol)}.`,
        ),
      ];

export const SUBJECT = "message cost of a decision, and fault tolerance, by protocol";

export const comparisonText = (protocols: readonly ComparedProtocol[]): string =>
  `${[
    `${SUBJECT}:`,
    "",
    ...alignColumns([
      HEADS,
      ...protocols.map(cellsOf).map(([name = "", ...cells]) => [paint("strong", name), ...cells]),
    ]),
    "",
    ...COLUMNS.map(([head, meaning]) => wrapText(`${paint("strong", head)}: `, meaning, 2)),
    ...protocols.flatMap(toleranceAssumptions).map((text) => wrapText("", text, 2)),
  ].join("\n")}\n`;

/**
 * Renders one protocol in detail: its shortest deciding run, and which servers can still decide if
 * the others crash after each step.
 */
export const protocolDetailText = (
  protocol: ComparedProtocol,
  bounds: readonly string[],
): string => {
  const [name = "", ...cells] = cellsOf(protocol);
  const parts = [
    [
      paint("strong", name),
      ...protocolNotes(protocol).map((text) => wrapText("", text)),
      wrapText("bounds  ", bounds.join("; ")),
    ],
    alignColumns([HEADS.slice(1), cells]),
    ...evidenceOf(protocol),
  ];
  return `${paragraphs(parts)}\n`;
};

export const protocolNotes = (protocol: ComparedProtocol): readonly string[] =>
  nonEmptyTexts([sanitize(protocol.because), ...toleranceAssumptions(protocol)]);

export const FAULTLESS = "a decision without faults";
export const UNFINISHED = "the search did not finish";
export const DISAGREES = "two nodes decide differently";

/**
 * Returns the runs in which a protocol loses agreement, through a partition or through Byzantine
 * servers. `head` names the column of the comparison table that the run is evidence for.
 */
export const disagreementsOf = ({ disagreement, betrayal }: ComparedProtocol) =>
  [
    disagreement && {
      run: disagreement.run,
      head: "partition costs",
      cause: `the network is partitioned after ${counted(disagreement.after, "step")}`,
    },
    betrayal && {
      run: betrayal.run,
      head: "may lie",
      cause: `${counted(betrayal.traitors, "server")} ${betrayal.traitors === 1 ? "lies" : "lie"}`,
    },
  ]
    .filter((entry) => entry !== null)
    .map(({ run, head, cause }) => ({ run, head, title: `agreement is lost if ${cause}` }));

/** Renders the runs behind a protocol's row of the comparison, each as a paragraph. */
export const evidenceOf = (protocol: ComparedProtocol): readonly (readonly string[])[] => {
  const { run, remaining } = protocol;
  if (run === null) return [[UNFINISHED]];
  return [
    briefText(run, { title: FAULTLESS, end: paint("good", "decides") }),
    remainingText(remaining),
    ...disagreementsOf(protocol).map(({ run, title }) => briefText(run, { title, end: DISAGREES })),
  ];
};

export const survivorsText = ({ servers }: Remaining): string =>
  sanitize(servers.flat().join(", "));

/**
 * Renders a table that shows whether some servers can still decide if all others crash. It has a
 * row for each set of survivors, and a column for each step after which the others may crash.
 */
const remainingText = (remaining: readonly Remaining[]): readonly string[] => {
  const steps = remaining[0]!.decide.map((_, after) => String(after));
  return [
    paint(
      "strong",
      "which servers can still decide if all others crash after the given number of steps",
    ),
    ...alignColumns([
      ["", ...steps],
      ...remaining.map((row) => [
        survivorsText(row),
        ...row.decide.map((canDecide) => (canDecide === null ? "?" : canDecide ? "●" : "·")),
      ]),
    ]),
  ];
};
