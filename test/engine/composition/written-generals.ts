/** Oral Messages as a user would write it, from source text in which a test can plant a slip. */
import { add, become, equal, type Model } from "../../../models/language/protocol.ts";
import catalogue from "../../../models/traitors/oral-messages.ts";

export const RULES = `
  const heardAt = (heard, path) => [...heard].find((report) => equal(report.path, path))?.order;
  const majority = (votes) =>
    2 * votes.filter((order) => order === "attack").length > votes.length ? "attack" : "retreat";
  const obtain = (heard, peers, m, path) => {
    const others = path.length === m ? [] : peers.filter((id) => !path.includes(id));
    const relayed = others.map((id) => obtain(heard, peers, m, [...path, id]));
    return majority([heardAt(heard, path) ?? "retreat", ...relayed]);
  };
  const pathsOf = (ids, length) =>
    length <= 0
      ? [[]]
      : ids.flatMap((id) => pathsOf(ids.filter((other) => other !== id), length - 1).map((rest) => [id, ...rest]));
  return {
    Report: (node, { from, round, path, order }, { self }) => {
      if (round !== path.length + 1) return null;
      if (from !== (path.at(-1) ?? "commander")) return null;
      if (path.includes(self) || path.includes("commander")) return null;
      if (node.decision !== null || heardAt(node.heard, path)) return null;
      return become({ ...node, heard: add(node.heard, { path, order }) });
    },
    Round: (node, { round }, { self, peers, parameters: { m } }) => {
      if (round > m + 1) return null;
      if (round > m) return become({ ...node, decision: obtain(node.heard, peers, m, []) });
      const paths = round === 0 ? [] : pathsOf(peers, round - 1);
      const sends = paths.map((path) => ({
        to: peers.filter((id) => !path.includes(id)),
        tag: "Report",
        payload: { path: [...path, self], order: heardAt(node.heard, path) ?? "retreat" },
      }));
      return become(node, ...sends);
    },
  };
`;

/** The catalogue's model, with these rules for its lieutenants. */
export const generalsOfText = (rules: string): Model => {
  // oxlint-disable-next-line no-new-func, typescript/no-implied-eval
  const lieutenant = new Function("add", "become", "equal", rules)(add, become, equal);
  return { ...catalogue, rules: { ...catalogue.rules, lieutenant } };
};

/** @throws Error unless the rules have the text `from`. */
export const generalsWithSlip = (from: string, to: string): Model => {
  if (!RULES.includes(from)) throw new Error(`the rules lack ${from}`);
  return generalsOfText(RULES.replace(from, to));
};

export const SEVEN = { parameters: { nodes: 7, traitors: 2 } };
