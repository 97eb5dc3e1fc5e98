/** A bug may act without harm before the step whose correction removes the violation. */
import { expect, it } from "vitest";
import type { CheckReport } from "../../../checks/index.ts";
import { reported, temporaryFolder, write } from "../../cli/strategos.ts";

/** The bug forgets each of three notes, although only the last is ever read. */
const notesWith = (property: string, { inRounds = false } = {}): string => `
import { always, become, eventually, int, Schema as S, vocabulary } from "strategos/model";
const state = S.Struct({ count: int(0, 3), noted: int(0, 3) });
const { model, observe } = vocabulary({
  ${inRounds ? "synchronous: true, roles: { clerk: { state } }" : "roles: { clerk: { state, timers: { Tick: {} } } }"},
});
const rulesOf = (forgets) => ({
  ${inRounds ? "Round" : "Tick"}: ({ count, noted }) =>
    count === 3 ? null : become({ count: count + 1, noted: forgets ? noted : count + 1 }),
});
const clerks = observe({ clerk: (node) => node });
export default model({
  name: "notes",
  population: () => ({ clerk: 1 }),
  initial: { clerk: () => [become({ count: 0, noted: 0 })] },
  rules: { clerk: rulesOf(false) },
  properties: { noted: ${property} },
  scenarios: { one: {} },
  bugs: { forgets: { breaks: "noted", in: "one", rules: { clerk: rulesOf(true) } } },
});`;

const faultyStepOf = async (text: string) => {
  const cwd = temporaryFolder();
  write(cwd, "notes.js", text);
  const args = ["check", "notes.js", "--bug", "forgets"];
  return (await reported<CheckReport>(args, { cwd })).report.faultyStep;
};

const invariant = (test: string): string =>
  `always(clerks, ({ clerk: [{ count, noted }] }) => count < 3 || ${test})`;

it.for([
  ["an invariant", notesWith(invariant("noted === 3"))],
  ["an invariant in rounds", notesWith(invariant("noted === 3"), { inRounds: true })],
  ["liveness", notesWith("eventually(clerks, ({ clerk }) => clerk[0].noted === 3)")],
] as const)("passes over the steps whose correction still violates %s", async ([, text]) => {
  expect(await faultyStepOf(text)).toMatchObject({
    step: 3,
    fields: [{ name: "noted", actual: 0, correct: 3 }],
  });
});

it("names the first of several steps whose correction removes the violation", async () => {
  expect(await faultyStepOf(notesWith(invariant("noted >= 2")))).toMatchObject({ step: 2 });
});

it("names the first step that differs if no single correction suffices", async () => {
  const counting = notesWith(invariant("noted === 3")).replace(": count + 1 })", ": noted + 1 })");
  expect(await faultyStepOf(counting)).toMatchObject({ step: 1 });
});
