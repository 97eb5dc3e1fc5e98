/**
 * Renders the body of the report of `prove --quorums`: whether a model's quorums intersect and stay
 * available at all sizes.
 */
import { counted, nonEmptyTexts, listed, sanitize } from "../../base/text.ts";
import type { QuorumClaim, QuorumFailure, QuorumsReport } from "../../results/quorums-report.ts";
import { roundingLines } from "../render/rounding-text.ts";
import { headLines, rowLines } from "../render/summary-text.ts";
import type { Row } from "../render/summary.ts";
import { paragraphs } from "../render/terminal.ts";

export const quorumsText = (report: QuorumsReport): string => {
  const { model, condition, least, hasFaults, sizes, verdict, claims } = report;
  const sizeTexts = Object.entries(sizes).map(
    ([name, text]) => `${name}: ${text ?? "any of 1..n"}`,
  );
  const head = {
    title: model,
    subtitle: ", a lemma about its quorums",
    bounds: nonEmptyTexts([`all n >= ${least}`, hasFaults && "all t < n", condition]),
    setting: [["sizes", sizeTexts.join("; ")] as const],
  };
  const rows = claims.map((claim): Row => [claim.status, claimText(claim, hasFaults)]);
  return `${paragraphs([
    headLines(head),
    roundingLines(report),
    verdict === "vacuous" ? [] : rowLines(rows),
    ...claims.map((claim) => failureLines(claim, hasFaults)),
  ])}\n`;
};

const claimText = ({ kind, quorums }: QuorumClaim, hasFaults: boolean): string => {
  const [first] = quorums;
  if (kind === "available")
    return `a quorum of size ${first} ${hasFaults ? "remains when t nodes fail" : "exists"}`;
  const node = kind === "loyal" ? "a loyal node" : "a node";
  return quorums.length === 1
    ? `every quorum of size ${first} has ${node}`
    : `quorums of sizes ${listed(quorums)} share ${node}`;
};

const nodesText = (ranges: QuorumFailure["faulty"]): string =>
  `{${ranges.map(({ first, last: faultyRows }) => (first === faultyRows ? first : `${first}..${faultyRows}`)).join(", ")}}`;

const failureLines = (claim: QuorumClaim, hasFaults: boolean): readonly string[] => {
  if (claim.failure === null) return [];

  const { n, t, sizes, members, faulty } = claim.failure;
  const values = Object.entries({ n, ...(hasFaults && { t }), ...sizes });
  const rows = members.map((quorum, index): Row => [
    `  ${sanitize(claim.quorums[index]!)}`,
    nodesText(quorum),
  ]);
  const faultyRows: readonly Row[] =
    claim.kind === "available"
      ? [["  failed", `${nodesText(faulty)}, which leaves ${counted(n - t, "node")}`]]
      : faulty.map(() => ["  traitors", nodesText(faulty)]);
  return [
    sanitize(`not so: ${claimText(claim, hasFaults)}`),
    ...rowLines([
      ["  least sizes", values.map((pair) => pair.join(" = ")).join(", ")],
      ...rows,
      ...faultyRows,
    ]),
  ];
};
