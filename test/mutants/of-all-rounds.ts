/** Mutants that make the induction over rounds exclude a real run. */
import type { Mutant } from "./mutant.ts";

const inInduction = (file: string) =>
  ({
    class: "unsound verdict",
    file: `checks/proofs/prove/all-rounds/${file}.ts`,
    tests: ["test/proofs/all-rounds/induction.full.test.ts"],
  }) as const;

const inProver = (file: string, test = "all-rounds/self-check.full") =>
  ({
    class: "unsound verdict",
    file: `checks/proofs/prove/${file}.ts`,
    tests: [`test/proofs/${test}.test.ts`],
  }) as const;

export const ALL_ROUNDS: readonly Mutant[] = [
  {
    name: "the-induction-knows-the-number-of-rounds",
    ...inInduction("extraction/folded-calls"),
    find: "fields.parameter]: ROUND_BOUND",
    replace: "fields.parameter]: 2",
  },
  {
    name: "a-possibly-selected-vote-is-surely-selected",
    ...inInduction("extraction/folded-oracle"),
    find: "!results.includes(false)",
    replace: "results.includes(true)",
  },
  {
    name: "a-late-signature-completes-no-threshold",
    ...inInduction("extraction/folded-oracle"),
    find: "alphabet.bringsSignature(this.#event, by, kind)",
    replace: "true",
  },
  {
    name: "a-forged-signature-completes-no-threshold",
    ...inInduction("extraction/folded-oracle"),
    find: "alphabet.bringsSignature(this.#event, by, kind)",
    replace: 'by !== "self"',
  },
  {
    name: "the-highest-report-has-no-ties",
    ...inInduction("extraction/folded-oracle"),
    find: '">", heightOf(item)',
    replace: '">=", heightOf(item)',
  },
  {
    name: "a-folded-own-vote-is-never-dropped",
    ...inInduction("extraction/explore"),
    find: " && !maybeDropped.includes(value)",
    replace: "",
  },
  {
    name: "a-node-has-an-inexact-vote-once",
    ...inInduction("induction/folded-guards"),
    find: '[source], "emissions"',
    replace: '[source], "nodes"',
  },
  {
    name: "a-step-emits-an-inexact-vote-once",
    ...inInduction("induction/folded-guards"),
    find: " || this.#repeated.has(source)",
    replace: "",
  },
  {
    name: "all-rounds-need-no-native-calls",
    ...inProver("all-rounds/evidence"),
    find: '["opaqueRounds", ',
    replace: "[",
  },
  {
    name: "all-rounds-allow-late-forgeries",
    ...inProver("all-rounds/evidence"),
    find: ', "foldedCertificates"]',
    replace: "]",
  },
  {
    name: "all-rounds-need-no-simulation",
    ...inProver("all-rounds/evidence"),
    find: '["induction", ',
    replace: "[",
  },
  {
    name: "all-rounds-allow-samples",
    ...inProver("all-rounds/evidence"),
    find: ' "sampledSizes",',
    replace: "",
  },
  {
    name: "all-rounds-need-no-reached-rounds",
    ...inProver("all-rounds/evidence"),
    find: ', "boundedProof"]',
    replace: "]",
  },
  {
    name: "a-native-result-always-agrees",
    ...inProver("all-rounds/extraction/native-calls"),
    find: " && this.path.matches(result, native)",
    replace: "",
  },
  {
    name: "a-native-selector-always-agrees",
    ...inProver("all-rounds/extraction/native-calls"),
    find: "callback === undefined ||",
    replace: "true ||",
  },
  {
    name: "no-late-round-is-sampled",
    ...inProver("all-rounds/rounds/samples"),
    find: "LATE_ROUND = 1_000",
    replace: "LATE_ROUND = 3",
  },
  {
    name: "no-constant-is-sampled",
    ...inProver("all-rounds/rounds/samples"),
    find: "MAX_CONSTANTS = 16",
    replace: "MAX_CONSTANTS = 0",
  },
  {
    name: "a-simulated-run-confirms-the-induction",
    ...inProver("late-violation"),
    find: "simulatedSizesOf(search).slice(0, 1)",
    replace: "simulatedSizesOf(search).slice(0, 0)",
  },
  {
    name: "a-sample-confirms-the-induction",
    ...inProver("more-rounds"),
    find: 'sampled ? "part',
    replace: 'false ? "part',
  },
  {
    name: "unreached-rounds-confirm-the-induction",
    ...inProver("more-rounds"),
    find: "if (unreachedRounds)",
    replace: "if (false)",
  },
  {
    name: "a-loop-sees-a-copy-of-its-set",
    ...inProver("symbolic/natives", "interpreter/fuzz"),
    find: "return value as Iterable<unknown>;",
    replace: "return [...(value as Iterable<unknown>)];",
  },
  {
    name: "a-resent-vote-needs-its-first-sending",
    ...inProver("flows/encoding/graph", "flows/resent-votes.full"),
    find: "(region.has(edge.to) || isCounted.has(edge))",
    replace: "isCounted.has(edge)",
  },
];
