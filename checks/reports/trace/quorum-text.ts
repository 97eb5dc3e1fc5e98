/** Phrases about quorums and reused signatures, shared by the HTML page and by Mermaid. */
import { listed } from "../../base/text.ts";
import { printShort } from "../../model/schema/truncate.ts";
import type { Flight } from "../../semantics/explanation/in-flight.ts";
import type { StepQuorum } from "../../semantics/explanation/quorums.ts";

const MAX_VALUE = 40;

/** Names the voters of the node `counter`: `counts itself, r1 (step 4, vote: no) and r2 (traitor)`. */
export const votersText = (
  { voters, joinsIn }: StepQuorum,
  counter: string | null,
  traitors: readonly string[],
): string => {
  const others = voters.filter(({ node }) => node !== counter);
  const names = others.map(({ node, since, differences = {} }) => {
    const remarks = [
      ...(traitors.includes(node) ? ["traitor"] : []),
      ...(since === undefined ? [] : [`step ${since}`]),
      ...Object.entries(differences).map(
        ([name, value]) => `${name}: ${printShort(value, MAX_VALUE)}`,
      ),
    ];
    return remarks.length === 0 ? node : `${node} (${remarks.join(", ")})`;
  });
  const all = others.length < voters.length ? ["itself", ...names] : names;
  return `counts ${listed(all)}${joinsIn ? ", then adds its own vote" : ""}`;
};

/** Says where a traitor presents the signatures in a message to it: `(used in steps 8 and 10)`. */
export const reuseRemark = ({ usedIn }: Flight): string =>
  usedIn === undefined
    ? ""
    : `(used in ${usedIn.length === 1 ? "step" : "steps"} ${listed(usedIn.map(String))})`;
