import { describe, expect, it } from "vitest";
import { check, follow, simulate } from "../../../checks/index.ts";
import { modelNamed } from "../../../checks/io/loaders/catalogue.ts";
import { sourceOfModel } from "../../../checks/io/mutants/model-source.ts";
import { markAsMutantOf, mutantOf } from "../../../checks/model/mutant.ts";
import { faultyStepText } from "../../../checks/reports/trace/faulty-step-text.ts";
import { atLeast } from "../../../models/language/protocol.ts";
import oneSlot from "../../../models/traitors/pbft-one-slot.ts";

const faultyStepOf = async (name: string, bug: string) =>
  (await check((await modelNamed(name))!, { bug })).faultyStep;

it("names the promise that omits the accepted value, and not the last step", async () => {
  const paxos = (await modelNamed("paxos"))!;
  const { faultyStep, counterexample } = await check(paxos, { bug: "promises-in-silence" });
  expect(faultyStep).toMatchObject({
    rule: "acceptor.Prepare",
    missing: [{ tag: "Promise", payload: { accepted: { ballot: 1, value: 1 } } }],
    surplus: [{ tag: "Promise", payload: { accepted: null } }],
  });
  expect(faultyStep!.step).toBeLessThan(counterexample!.length);
  const replayed = follow(paxos, counterexample!.path!, { bug: "promises-in-silence" });
  expect(replayed.faultyStep).toEqual(faultyStep);
});

it("names the same kind of step in a run that a simulation has found", async () => {
  const commit = (await modelNamed("two-phase-commit"))!;
  const { faultyStep } = await simulate(commit, { guided: false, bug: "times-out-after-yes" });
  expect(faultyStep).toMatchObject({ rule: "participant.CoordinatorTimeout", isDeclined: true });
});

it("names the restart that forgets a field", async () => {
  expect(await faultyStepOf("paxos", "forgets-its-promise")).toMatchObject({
    rule: null,
    fields: [{ name: "promised", actual: 0 }],
  });
});

it("names a step that the correct rule declines", async () => {
  expect(await faultyStepOf("two-phase-commit", "times-out-after-yes")).toMatchObject({
    rule: "participant.CoordinatorTimeout",
    isDeclined: true,
  });
});

it("names no step if the bug only declines", async () => {
  expect(await faultyStepOf("two-phase-commit", "waits-for-every-vote")).toBeUndefined();
});

it.for([
  ["redis-sentinel", "quorum-suffices", { action: "joint" }],
  ["phase-king", "sure-too-early", { action: "turn" }],
  ["imbs-raynal", "joins-too-early", { counted: expect.any(Array) }],
] as const)("names a step of %s with the bug %s", async ([name, bug, expected]) => {
  const { counterexample, faultyStep } = await check((await modelNamed(name))!, { bug });
  expect(counterexample!.steps[faultyStep!.step - 1]).toMatchObject(expected);
});

it("words only the fields that differ in a long message", async () => {
  const { faultyStep, counterexample } = await check((await modelNamed("pbft"))!, {
    bug: "shows-no-certificates",
  });
  expect(faultyStepText(faultyStep!, counterexample!)).toMatch(
    /sent ViewChange {vote: {prepared: \[\[1, .*, not ViewChange {vote: {prepared: \[\]}}$/,
  );
});

describe("does not blame an earlier step that sends a certificate with equal votes", () => {
  it("in a mutant of rules that do not count votes", async () => {
    const source = await sourceOfModel(oneSlot);
    const site = source.sites.find(
      ({ rule, change }) => rule === "Commit" && change === "view !== node.view is always false",
    );
    const mutant = await mutantOf(oneSlot, source, site!);
    markAsMutantOf(mutant, oneSlot, { mutant: site!.id });
    const report = await check(mutant, { scenario: "no-traitor", parameters: { views: 4 } });
    expect(report.faultyStep).toMatchObject({ rule: "replica.Commit", isDeclined: true });
    expect(JSON.stringify(report.counterexample)).not.toContain("~copy");
  });

  it("in a bug of a model that keeps its counts", async () => {
    const correct = oneSlot.rules["replica"]!;
    const replica: typeof correct = {
      NewView: (node, event, context) => {
        const { changes } = event as { changes: ReadonlySet<never> };
        return atLeast(2, changes) ? correct["NewView"]!(node, event, context) : null;
      },
      Commit: (node, event, context) =>
        correct["Commit"]!(node, { ...event, view: Reflect.get(node, "view") }, context),
    };
    const bugs = { counts: { breaks: "agreement", in: "no-traitor", rules: { replica } } };
    const model = { ...oneSlot, bugs, countsInCertificates: true };
    const report = await check(model, { bug: "counts", parameters: { views: 4 } });
    expect(JSON.stringify(report.counterexample)).toContain("~copy");
    expect(report.faultyStep).toMatchObject({ rule: "replica.Commit", isDeclined: true });
  });
});
