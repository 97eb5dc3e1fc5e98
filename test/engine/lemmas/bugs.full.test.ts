import { expect, it } from "vitest";
import { catalogue } from "../../../models/index.ts";
import { IS_NIGHTLY, isInThisRun, isNightly } from "../../support/tiers.ts";
import { provedByLemmas } from "./proved.ts";

/** Beyond this budget the method gives up, which proves nothing either. */
const maxPolls = 3_000;
/** The soak tries the whole catalogue, most of whose local graphs take seconds. */
const USUAL = new Set([
  "paxos",
  "raft",
  "two-phase-commit",
  "chang-roberts",
  "three-phase-commit",
  "majority-write",
  "le-lann",
  "presumed-abort",
  "try-confirm-cancel",
  "saga",
  "srikanth-toueg",
  "binary-value-broadcast",
  "bosco",
  "ben-or-crash",
  "etcd-lock",
  "one-vote",
]);

const bugs = catalogue
  .filter(({ name }) => IS_NIGHTLY || USUAL.has(name))
  .flatMap((model) =>
    Object.entries(model.bugs).flatMap(([bug, { breaks, in: scenario }]) => {
      const { kind = "", forEach } = model.properties[breaks] ?? {};
      const isInvariant = ["always", "alwaysStep"].includes(kind) && forEach === undefined;
      return isInvariant && isInThisRun(model, { scenario })
        ? [{ model, bug, breaks, scenario }]
        : [];
    }),
  );

it.each(bugs)(
  "lemmas do not prove $breaks of $model.name with the bug $bug",
  ({ model, bug, breaks, scenario }) => {
    const outcome = provedByLemmas(model, { bug, properties: [breaks], maxPolls });
    // In the usual models, the prover must get as far as a candidate.
    const mayGiveUp = !USUAL.has(model.name) || isNightly(model, { scenario });
    expect(outcome?.proved ?? (mayGiveUp ? [] : "gave up")).toEqual([]);
  },
);
