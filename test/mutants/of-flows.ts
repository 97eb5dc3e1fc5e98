/** Mutants that make a proof by flows exclude a real run. */
import type { Mutant } from "./mutant.ts";

const EXAMPLES = ["test/proofs/flows/soundness.full.test.ts"];
const LAWS = ["test/laws/flows.full.test.ts"];

const inFlows = (file: string, tests = EXAMPLES) =>
  ({ class: "unsound verdict", file: `checks/proofs/prove/flows/${file}.ts`, tests }) as const;

export const FLOWS: readonly Mutant[] = [
  {
    name: "a-traitor-has-one-vote-in-any-set",
    ...inFlows("encoding/step-guards"),
    find: "? 1 : supplies.length",
    replace: "? 1 : 1",
  },
  {
    name: "traitors-sign-no-certificate",
    ...inFlows("encoding/step-guards"),
    find: "plus(signers, traitorsOfParties(parties))",
    replace: "signers",
  },
  {
    name: "any-voter-rules-out-a-second-vote",
    ...inFlows("extraction/outcomes"),
    find: "lookup.by === by && !lookup.isMet",
    replace: "!lookup.isMet",
  },
  {
    name: "a-signature-has-no-lookalikes",
    ...inFlows("extraction/evidence"),
    find: "const signed of alphabet.lookalikesOf(statement)",
    replace: "const signed of [statement]",
  },
  {
    name: "all-rounds-share-a-leader",
    ...inFlows("encoding/recipients"),
    find: "Map.groupBy(led, ({ key }) => key)",
    replace: "Map.groupBy(led, () => 0)",
  },
  {
    name: "a-leader-sends-only-once",
    ...inFlows("encoding/flow-formula"),
    find: 'leading, "surely")',
    replace: 'leading, "maybe")',
  },
  {
    name: "an-echo-never-counts-its-own-vote",
    ...inFlows("encoding/step-guards"),
    find: "earlier(before, after)",
    replace: "earlier(after)",
  },
  {
    name: "only-a-leader-gets-its-own-message",
    ...inFlows("encoding/recipients"),
    find: "Number(hearsItself)",
    replace: "0",
  },
  {
    name: "every-decimal-factor-is-exact",
    class: "unsound verdict",
    file: "checks/proofs/prove/symbolic/fractions.ts",
    tests: ["test/proofs/prove/fractions.test.ts"],
    find: "BigInt(top) << 10n",
    replace: "BigInt(top) << 11n",
  },
  {
    name: "a-declined-event-stays-declined",
    ...inFlows("extraction/declined-events", LAWS),
    find: "values.has(textOf(fields))",
    replace: "values.size > 0",
  },
  {
    name: "a-sender-counts-only-if-surely-new",
    ...inFlows("encoding/graph", LAWS),
    find: "known & after : known | after",
    replace: "known | after : known | after",
  },
];
