/**
 * Describes the Byzantine adversary of a check: the number of traitors, the sets of nodes that they
 * can be (coalitions), and how many ways they have to behave (strategies).
 */
import { counted, listed } from "../../base/text.ts";
import { isSampledComposition } from "../../results/assumptions.ts";
import type { Adversary, CheckReport } from "../../results/report.ts";
import { TOO_FEW_LOYAL } from "../../semantics/adversary/coalitions.ts";
import { filledRows, type Row } from "../render/summary.ts";
import { sampleText } from "./schedules-text.ts";

/**
 * Returns the "adversary" and "method" rows of a report; empty for a search without traitors.
 * @param nodes the number of nodes in all roles together.
 */
export const adversaryRows = (report: CheckReport, nodes: number): readonly Row[] => {
  const { adversary, method, schedules } = report;
  if (schedules !== undefined) return [["sample", sampleText(schedules)]];
  if (adversary === null && method === "search") return [];
  return filledRows([
    ["adversary", adversary && traitorsText(report, adversary, nodes)],
    ["method", METHOD_TEXTS[method]],
  ]);
};

const METHOD_TEXTS = {
  proof: "an SMT solver, on the threshold automaton of the rules",
  search: "search",
  simulation: "guided simulation",
  lemmas: "local lemmas, on each node's graph of local states",
  composition: "composition of recursive calls; it computes what the nodes can decide in each",
  abstraction:
    "abstraction, which joins the states of a round in which the nodes' states are equal",
};

const amongText = (traitors: number, nodes: number): string =>
  `${counted(traitors, "traitor")} among ${counted(nodes, "node")}`;

const traitorsText = (report: CheckReport, adversary: Adversary, nodes: number): string => {
  const { traitors, roles, coalitions, flaws, menu, strategies } = adversary;
  const { method } = report;
  const byRole = roles?.map(
    ({ role, traitors, nodes }) => `${amongText(traitors, nodes)} of the role ${role}`,
  );
  const coalitionsText = Number.isSafeInteger(coalitions)
    ? counted(coalitions, "coalition")
    : `about 2^${Math.round(Math.log2(coalitions))} coalitions`;
  const overview = `${byRole?.join(" and ") ?? amongText(traitors, nodes)}, in ${coalitionsText}`;
  if (report.skipped !== undefined) return overview;

  // `menu` is the number of messages that a traitor can choose from. It is null if messages are
  // signed, since the choice then depends on the signatures that the traitors have collected.
  const flawsText = flaws === undefined ? "" : `, but ${listed(flaws)}`;
  if (menu === null)
    return `${overview}; they cannot forge the signatures of loyal nodes${flawsText}`;

  const isPartial =
    isSampledComposition(report) || report.assumed?.some(({ kind }) => kind === "few-copies");
  const covered = report.verdict === "holds-within-bounds" && !isPartial ? ", all covered" : "";
  return [
    overview,
    method !== "composition"
      ? `at most ${counted(menu, "message")} to choose from for each receiver, or silence`
      : `at most ${counted(menu, "order")} to choose from in each message, or silence`,
    `${strategiesText(strategies)}${covered}`,
  ].join("; ");
};

const MAX_EXACT_STRATEGIES = 1e6;

export const strategiesText = (strategies: number | null): string => {
  if (strategies === null)
    return "unboundedly many strategies: runs may have any length or any delivery order";
  if (strategies < MAX_EXACT_STRATEGIES) return counted(strategies, "strategy");
  if (!Number.isFinite(strategies)) return "more than 2^1000 strategies";
  return `about 2^${Math.round(Math.log2(strategies))} strategies`;
};

/** Returns the phrase `traitors only in the role R`; empty if any node can be a traitor. */
export const confinementText = (roles: readonly string[] | null): readonly string[] =>
  roles === null
    ? []
    : [`traitors only in the role${roles.length > 1 ? "s" : ""} ${listed(roles)}`];

/** Whether fewer than two loyal nodes remain, which makes agreement properties vacuous. */
export const isVacuousForLoyalty = ({ vacuity }: CheckReport): boolean =>
  vacuity.includes(TOO_FEW_LOYAL);
