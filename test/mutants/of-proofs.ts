/** Mutants that make the solver exclude a real run, or find one that the rules reject. */
import type { Mutant } from "./mutant.ts";

const LAWS = ["test/laws/proofs.full.test.ts"];
const EXAMPLES = ["test/proofs/prove/soundness.full.test.ts"];

const inEncoding = (file: string, tests = LAWS) =>
  ({ class: "unsound verdict", file: `checks/proofs/prove/encoding/${file}.ts`, tests }) as const;

const inReview = (file: string) =>
  ({
    class: "unsound verdict",
    file: `checks/proofs/prove/${file}.ts`,
    tests: ["test/proofs/prove/established.full.test.ts"],
  }) as const;

const inCounting = (file: string) =>
  ({ class: "unsound verdict", file, tests: ["test/model/merged-counts.test.ts"] }) as const;

const inSizes = (file: string) =>
  ({ class: "unsound verdict", file, tests: ["test/model/certificate-size.test.ts"] }) as const;

export const PROOFS: readonly Mutant[] = [
  {
    name: "a-proof-needs-no-cross-check",
    ...inReview("verdict"),
    find: 'requires === "run"',
    replace: "true",
  },
  {
    name: "at-least-counts-merged-votes",
    ...inCounting("models/language/votes.ts"),
    find: "mayBeMore && count < threshold",
    replace: "false",
  },
  {
    name: "a-full-certificate-has-no-surplus",
    ...inCounting("models/language/votes.ts"),
    find: " || isExact(votes)",
    replace: "",
  },
  {
    name: "an-undeclared-size-counts-values",
    ...inSizes("checks/model/merged-counts.ts"),
    find: "if (isUndeclared(votes))",
    replace: "if (false)",
  },
  {
    name: "a-full-certificate-needs-no-declaration",
    ...inSizes("models/language/merged-votes.ts"),
    find: "further > 0 || undeclared",
    replace: "further > 0",
  },
  {
    name: "too-few-voters-limit-the-votes",
    class: "unsound verdict",
    file: "checks/proofs/prove/flows/extraction/path-oracle.ts",
    tests: ["test/proofs/flows/soundness.full.test.ts"],
    find: "test.countsVoters === selection.countsVoters",
    replace: "true",
  },
  {
    name: "traitors-show-no-surplus-votes",
    class: "unsound verdict",
    file: "checks/semantics/adversary/signable.ts",
    tests: ["test/proofs/flows/soundness.full.test.ts"],
    find: "indices.length >= needed",
    replace: "indices.length === needed",
  },
  {
    name: "a-rule-tallies-merged-votes",
    ...inCounting("checks/model/merged-counts.ts"),
    find: "const members of distributions",
    replace: "const members of []",
  },
  {
    name: "a-stored-size-counts-as-signers",
    ...inCounting("checks/model/merged-counts.ts"),
    find: "changesAt(size + 1) && changesAt(signers + 2)",
    replace: "false",
  },
  {
    name: "a-new-set-hides-merged-votes",
    ...inCounting("checks/model/merged-counts.ts"),
    find: "mayBeMerged(this, member) && this.has(member)",
    replace: "false",
  },
  {
    name: "a-stored-copy-hides-merged-votes",
    ...inCounting("checks/model/byzantine/declared-counts.ts"),
    find: "findCertificateCopies(shapes)",
    replace: "[]",
  },
  {
    name: "a-size-counts-as-signers",
    ...inCounting("checks/model/merged-counts.ts"),
    find: "count > size && isThreshold(count)",
    replace: "false",
  },
  {
    name: "a-search-covers-any-leaders",
    ...inReview("decide"),
    find: "prover.searchedSizes.push(size);",
    replace: "",
  },
  {
    name: "every-step-is-possible",
    ...inReview("activity/possible-steps"),
    find: "if (unmet.length > 0) continue;",
    replace: "",
  },
  {
    name: "every-proved-property-is-triggered",
    ...inReview("premises"),
    find: "premise === undefined",
    replace: "true",
  },
  {
    name: "a-dropped-vote-is-still-pending",
    ...inEncoding("guards"),
    find: "this.#invariants[location.index]!.discarded.has(channel)",
    replace: "false",
  },
  {
    name: "a-node-waits-for-its-own-vote",
    ...inEncoding("guards"),
    find: "Number(hasSentOn(location, channel))",
    replace: "0",
  },
  {
    name: "a-threshold-is-unmet-before-any-vote",
    ...inEncoding("guards"),
    find: "ge(0, plus(...atoms.flatMap(({ votes }) => votes.map(counts))))",
    replace: "FALSE",
  },
  {
    name: "a-crashing-node-sends-to-all",
    ...inEncoding("guards", EXAMPLES),
    find: 'this.#otherSenders(location, channel, "sure")',
    replace: 'this.#otherSenders(location, channel, "all")',
  },
  {
    name: "traitors-help-no-threshold",
    ...inEncoding("guards"),
    find: "plus(loyal(channel), traitorsOn(channel), -Number(channel === arrives))",
    replace: "plus(loyal(channel), -Number(channel === arrives))",
  },
  {
    name: "a-traitor-votes-for-one-value",
    ...inEncoding("terms"),
    find: "channel.isExclusive && channel.message.field !== null",
    replace: "channel.message.field !== null",
  },
  {
    name: "a-stored-vote-meets-no-threshold",
    ...inEncoding("invariants"),
    find: "!votes.includes(stored!)",
    replace: "true",
  },
  {
    name: "a-failed-test-covers-one-vote-more",
    ...inEncoding("invariants"),
    find: "atom.offset - Number(isCounted)",
    replace: "atom.offset",
  },
  {
    name: "all-nodes-take-their-turn-at-once",
    ...inEncoding("configurations", EXAMPLES),
    find: 'ge(plus("round", 1), location.round)',
    replace: 'ge("round", location.round)',
  },
  {
    name: "a-trigger-must-last",
    ...inEncoding("configurations"),
    find: 'due((among) => this.#count(among, "then_"))',
    replace: "due((among) => this.#count(among))",
  },
  {
    name: "initial-messages-support-no-guard",
    ...inEncoding("flows"),
    find: "locations.filter((location) => hasSentOn(location, channel)).map(startersIn)",
    replace: "[0]",
  },
  {
    name: "a-cohort-hears-itself",
    ...inEncoding("cohorts"),
    find: "this.#senders(location, channel, stage)",
    replace: "plus(this.#senders(location, channel, stage), Number(hasSentOn(location, channel)))",
  },
  {
    name: "a-cohort-stores-votes-beyond-a-threshold",
    ...inEncoding("cohorts"),
    find: "branches.filter(({ to, stores }) => to !== location || !stores)",
    replace: "branches.filter(({ to }) => to === null)",
  },
  {
    name: "a-cohort-hears-two-votes-of-a-traitor",
    ...inEncoding("cohorts"),
    find: "Map.groupBy(cohort.channels, lieGroupOf)",
    replace: "Map.groupBy(cohort.channels, (channel) => channel)",
  },
  {
    name: "every-crash-must-happen",
    ...inEncoding("terms", EXAMPLES),
    find: 'ge("f", crashed)',
    replace: 'eq("f", crashed)',
  },
];
