/** Renders what a decision takes in a protocol, and what faults take from it. */
import { commandLine } from "../../base/command-line.ts";
import { counted } from "../../base/counted.ts";
import type { ComparedProtocol, Loss, Remaining } from "../../analyses/compare/compare.ts";
import { harmlessReport } from "../text/harmless-report.ts";
import { aligned, paint, wrapped } from "../text/terminal.ts";
import { briefText } from "../trace/counterexample-text.ts";
import { assumingText } from "../text/caveats.ts";

/** The columns after the name of a protocol, and what they say. */
export const COLUMNS: readonly (readonly [head: string, meaning: string])[] = [
  [
    "messages",
    "received from other servers until the first one decides, an election included if the model " +
      "has one.",
  ],
  ["chain", "the most of these messages of which each follows from the one before."],
  ["next", "messages of the next decision, under the same leader if there is one."],
  [
    "may stop",
    "so many servers may stop, whichever they are and whenever they do, and another one can " +
      "still decide. What they have sent may be lost with them.",
  ],
  [
    "may lie",
    "so many servers may lie, whichever they are, and no two others decide differently under the " +
      "first leader. A dash: the model has no traitors, and takes servers at their word.",
  ],
  [
    "no leader",
    "whether the others can always decide if the leader stops. It is who takes the first step, " +
      "as a coordinator does.",
  ],
  [
    "a cut takes",
    "while one server is cut off, whichever it is: agreement, or the decisions of one side.",
  ],
];

export const HEADS: readonly string[] = ["protocol", ...COLUMNS.map(([head]) => head)];

const LOSSES: Readonly<Record<Loss, string>> = {
  nothing: "nothing",
  "smaller-side": "smaller side",
  "side-without-leader": "leaderless side",
  "any-side": "either side",
  agreement: "agreement",
};

/** The cells of a protocol, as in `HEADS`. */
export const cellsOf = (protocol: ComparedProtocol): readonly string[] => {
  const { model, servers, messages, chain, next, mayStop, mayLie, withoutLeader, loss } = protocol;
  const known = <T>(value: T | null, text: (value: T) => string): string =>
    value === null ? "unknown" : text(value);
  const ofServers = (most: number): string => `${most} of ${servers.length}`;
  return [
    model,
    known(messages, String),
    known(chain, String),
    known(next, String),
    known(mayStop, ofServers),
    known(mayLie, (most) => (most === "not-modelled" ? "–" : ofServers(most))),
    known(withoutLeader, (decide) => (decide ? "goes on" : "may wait")),
    known(loss, (what) => LOSSES[what]),
  ];
};

/** A sentence on what the column "may lie" of a protocol rests on; none if on nothing. */
export const assumedOf = (protocol: ComparedProtocol): readonly string[] =>
  protocol.assumptions === undefined
    ? []
    : [`In ${protocol.model} so many may lie${assumingText(protocol)}.`];

export const comparisonText = (protocols: readonly ComparedProtocol[]): string =>
  `${[
    "what a decision takes in each protocol, and what faults take from it:",
    "",
    ...aligned([
      HEADS,
      ...protocols.map(cellsOf).map(([name = "", ...cells]) => [paint("strong", name), ...cells]),
    ]),
    "",
    ...COLUMNS.map(([head, meaning]) => wrapped(`${paint("strong", head)}: `, meaning, 2)),
    ...protocols.flatMap(assumedOf).map((text) => wrapped("", text, 2)),
    "",
    "to see why, with the shortest run:",
    `  ${commandLine("compare", protocols[0]!.model)}`,
  ].join("\n")}\n`;

/** One protocol: its shortest run, and who can still decide after which step of it. */
export const comparedText = (protocol: ComparedProtocol): string => {
  const parts = [
    [
      paint("strong", protocol.model),
      wrapped("", protocol.because),
      ...assumedOf(protocol).map((text) => wrapped("", text)),
    ],
    ...evidenceOf(protocol),
  ];
  return `${parts.map((lines) => lines.join("\n")).join("\n\n")}\n`;
};

export const evidenceOf = ({
  run,
  remaining,
  disagreement,
  betrayal,
}: ComparedProtocol): readonly (readonly string[])[] => {
  if (run === null) return [["the search did not finish"]];
  const title = "a decision without faults";
  const lost = [
    disagreement && {
      ...disagreement,
      cause: `the network is cut after ${counted(disagreement.after, "step")}`,
    },
    betrayal && { ...betrayal, cause: `${counted(betrayal.traitors, "server")} lie` },
  ].filter((one) => one !== null);
  return [
    briefText(harmlessReport(run), { title, end: paint("good", "decides") }, false),
    remainingText(remaining),
    ...lost.map(({ run, cause }) =>
      briefText(
        harmlessReport(run),
        { title: `agreement is lost if ${cause}`, end: "two nodes decide differently" },
        false,
      ),
    ),
  ];
};

/** A row for each set of servers, and a column for each step. */
const remainingText = (remaining: readonly Remaining[]): readonly string[] => {
  const steps = remaining[0]!.decide.map((_, after) => String(after));
  return [
    paint("strong", "who can decide, if all others stop after so many steps"),
    ...aligned([
      ["", ...steps],
      ...remaining.map(({ servers, decide }) => [
        servers.flat().join(", "),
        ...decide.map((can) => (can === null ? "?" : can ? "●" : "·")),
      ]),
    ]),
  ];
};
