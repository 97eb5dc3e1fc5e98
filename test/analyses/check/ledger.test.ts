/** A method that forgets an obligation or a confirmation gets no plain pass. */
import { describe, expect, it } from "vitest";
import {
  type Confirmation,
  type EvidenceSource,
  Ledger,
  NO_EVIDENCE,
  openLedger,
} from "../../../checks/analyses/check/evidence/ledger.ts";
import {
  type Obligation,
  obligationOfAllRounds,
  obligationsOf,
  VALIDITY,
} from "../../../checks/analyses/check/evidence/obligations.ts";
import {
  assumptionsOfLedger,
  decideVerdict,
} from "../../../checks/analyses/check/evidence/verdict.ts";
import { initialPlan } from "../../../checks/analyses/check/plan.ts";
import { instanceOf } from "../../../checks/model/instance.ts";
import { assume } from "../../../checks/results/assumptions.ts";
import commit from "../../../models/commit/two-phase-commit.ts";

const SAFE: Obligation = { kind: "invariant", name: "safe", requires: "no-run", decides: true };
const DONE: Obligation = { kind: "witness", name: "done", requires: "run", decides: true };
const OPEN = Ledger.open([VALIDITY, SAFE, DONE]);

const asRequired: EvidenceSource = ({ requires }) => ({ answer: requires });
const assumedKinds = (ledger: Ledger) =>
  assumptionsOfLedger(ledger, null).ofVerdict.map(({ kind }) => kind);

describe("a real scenario", () => {
  const question = initialPlan(instanceOf(commit, { scenario: "coordinator-crashes" }), {});
  const obligations = obligationsOf(question);

  it("passes with evidence for every obligation, and names an unconfirmed simplification", () => {
    const ledger = openLedger(question).record(["search"], asRequired);
    expect(decideVerdict(ledger)).toBe("holds-within-bounds");
    expect(assumedKinds(ledger)).toEqual(["connection-defaults"]);
    expect(assumedKinds(ledger.confirm({ technique: "connections", answer: "no-run" }))).toEqual(
      [],
    );
  });

  it.each(obligations)("is unknown without evidence for $kind $name", (forgotten) => {
    const ledger = Ledger.open(obligations).record(["search"], (obligation) =>
      obligation === forgotten ? NO_EVIDENCE : asRequired(obligation),
    );
    expect(decideVerdict(ledger)).toBe("budget-exceeded");
  });

  it.each(["composition", "abstraction", "lemmas"] as const)(
    "is beyond %s, whatever it claims",
    (technique) => {
      const ledger = openLedger(question)
        .record([technique], asRequired)
        .confirm({ technique, answer: "run" }, { technique, answer: "no-run" });
      expect(decideVerdict(ledger)).toBe("budget-exceeded");
    },
  );
});

describe("confirmations", () => {
  const recorded = OPEN.record(["lemmas", "countsVotes", "symmetric"], asRequired);
  const all: readonly Confirmation[] = [
    { technique: "lemmas", answer: "no-run" },
    { technique: "symmetric", answer: "no-run", assumes: [assume("symmetry", "rules")] },
    { technique: "countsVotes", answer: "no-run" },
    { technique: "countsVotes", answer: "run" },
  ];

  it("together give a pass, with their assumptions", () => {
    expect(decideVerdict(recorded.confirm(...all))).toBe("holds-within-bounds");
    expect(assumedKinds(recorded.confirm(...all))).toEqual(["symmetry"]);
  });

  it.each(all)("give no pass without $answer for $technique", (missing) => {
    const others = all.filter((confirmation) => confirmation !== missing);
    const elsewhere = { ...missing, covers: () => false };
    expect(decideVerdict(recorded.confirm(...others, elsewhere))).toBe("budget-exceeded");
  });

  it("do not cover later evidence", () => {
    expect(decideVerdict(OPEN.confirm(...all).record(["lemmas"], asRequired))).toBe(
      "budget-exceeded",
    );
  });
});

it("merges the evidence of another method by obligation, with its assumptions", () => {
  const searched = OPEN.record(["simulation"], asRequired);
  const rival = Ledger.open([DONE, SAFE, VALIDITY]).record(["search"], () => ({
    answer: "no-run",
    assumes: [assume("symmetry", "rules")],
  }));
  const merged = Ledger.restore(searched.standings).merge(structuredClone(rival.standings));

  expect(merged.standings.map(({ answer }) => answer)).toEqual(["no-run", "no-run", "run"]);
  expect(assumedKinds(merged)).toEqual(["symmetry"]);
});

it("lets only the induction speak of all rounds", () => {
  const ledger = Ledger.open([obligationOfAllRounds("safe")]).record(["search"], asRequired);
  expect(decideVerdict(ledger)).toBe("budget-exceeded");
});

it("gives no pass without obligations", () => {
  expect(decideVerdict(Ledger.open([]))).toBe("budget-exceeded");
});

it("calls a missed witness vacuous only once the invariants are decided", () => {
  const missed = OPEN.record(["search"], ({ kind }) =>
    kind === "invariant" ? NO_EVIDENCE : { answer: "no-run" },
  );
  expect(decideVerdict(missed)).toBe("budget-exceeded");
  expect(decideVerdict(missed.record(["search"], asRequired))).toBe("vacuous");
});

it("keeps the assumptions of other properties out of a violation", () => {
  const assumes = [assume("late-crash-record")];
  const ledger = Ledger.open([
    { ...SAFE, assumes },
    { ...SAFE, name: "other", assumes },
  ]).record(["search"], ({ name }) => ({
    answer: name === "safe" ? "run" : "no-run",
  }));
  expect(decideVerdict(ledger)).toBe("violated");
  expect(assumptionsOfLedger(ledger, "safe")).toEqual({ ofVerdict: [], ofStatuses: assumes });
});
