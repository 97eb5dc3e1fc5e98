/**
 * Describes the Byzantine adversary of a check: the traitors, which sets of nodes they can be,
 * their strategies, and the checking method.
 */
import { counted, grouped, listed } from "../../base/text.ts";
import type { Adversary, CheckReport } from "../../results/report.ts";
import { TOO_FEW_LOYAL } from "../../semantics/adversary/coalitions.ts";
import { wrapped } from "../render/terminal.ts";

/** Returns the "adversary" and "method" lines of a report; none for a search without traitors. */
export const adversaryText = (report: CheckReport): readonly string[] => {
  const { adversary, method } = report;
  if (adversary === null && method === "search") return [];
  const how =
    method === "search"
      ? "search"
      : "composition of sub-instances; its states are outcome vectors, not global states";
  return [
    ...(adversary === null ? [] : [wrapped("adversary  ", traitorsText(report, adversary))]),
    wrapped("method     ", how),
  ];
};

const traitorsText = (report: CheckReport, adversary: Adversary): string => {
  const { traitors, roles, coalitions, flaws, menu, strategies } = adversary;
  const { method } = report;
  const among = (some: number, nodes: number): string =>
    `${counted(some, "traitor")} among ${counted(nodes, "node")}`;
  const who =
    roles
      ?.map((one) => `${among(one.traitors, one.nodes)} of the role ${one.role}`)
      .join(" and ") ?? among(traitors, nodesOf(adversary));
  const all = `${who}, in ${counted(coalitions, "coalition")}`;
  const but = flaws === undefined ? "" : `, but ${listed(flaws)}`;
  if (menu === null) return `${all}; they cannot forge the signatures of loyal nodes${but}`;
  const covered = report.verdict === "holds-within-bounds" ? ", all covered" : "";
  return [
    all,
    method === "search"
      ? `at most ${counted(menu, "message")} to choose from for each receiver, or silence`
      : `at most ${counted(menu, "order")} to choose from in each message, or silence`,
    `${strategiesText(strategies)}${covered}`,
  ].join("; ");
};

const EXACT = 1e6;

export const strategiesText = (strategies: number | null): string => {
  if (strategies === null)
    return "unboundedly many strategies: runs may have any length or any delivery order";
  if (strategies < EXACT)
    return strategies === 1 ? "1 strategy" : `${grouped(strategies)} strategies`;
  if (!Number.isFinite(strategies)) return "more than 2^1000 strategies";
  return `about 2^${Math.round(Math.log2(strategies))} strategies`;
};

/** The clause of the bounds that names the roles to which traitors are confined, if they are. */
export const confinementText = (roles: readonly string[] | null): readonly string[] =>
  roles === null
    ? []
    : [`traitors only in the role${roles.length > 1 ? "s" : ""} ${listed(roles)}`];

/** Whether fewer than two loyal nodes remain, which makes agreement properties vacuous. */
export const hasTooFewLoyal = ({ vacuity }: CheckReport): boolean =>
  vacuity.includes(TOO_FEW_LOYAL);

/**
 * Recovers the number of nodes n from the number of coalitions, C(n, traitors). The parameter
 * `nodes` cannot be used, since it may count only one role.
 */
const nodesOf = ({ traitors, coalitions }: Adversary): number => {
  let nodes = traitors;
  for (let ways = 1; ways < coalitions; ways = (ways * nodes) / (nodes - traitors)) nodes++;
  return nodes;
};
