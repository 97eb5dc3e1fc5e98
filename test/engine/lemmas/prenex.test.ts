import { expect, it } from "vitest";
import { hasPureSyntax, isLeadingQuantifier } from "../../../checks/engine/lemmas/goals/prenex.ts";

const TEST = "(one) => fits(one, other)";
const isLeading = (form: string) => isLeadingQuantifier(form.replaceAll("TEST", TEST), TEST, false);

it.each([
  "({ server }) => server.every((other) => server.every(TEST))",
  "(seen) => { return !seen.server.some(/* a = b */ TEST); }",
  "({ server }) => server.every((other) => other === 'a = b' || server.every(TEST))",
  "({ server, client }) => client.every(TEST) && server.every(TEST)",
])("the quantifier leads in %s", (form) => expect(isLeading(form)).toBe(true));

it.each([
  "({ server }) => { const other = new Set(); return server.every(TEST); }",
  "({ server }, other = []) => server.every(TEST)",
  "({ server, ...other }) => server.every(TEST)",
  "({ server }) => [[]].every((other) => server.every(TEST))",
  "({ server }) => server.every(TEST, [])",
  "({ server }, other) => (other ??= []) && server.every(TEST)",
  "({ server }) => server.every(TEST) && ((other) => server.every(TEST))([])",
  "function other({ server }) { return server.every(TEST); }",
])("the callback could keep state in %s", (form) => expect(isLeading(form)).toBe(false));

it.each([
  "(one) => seen['push'](one)",
  "(one) => seen.fill(one)",
  "(one) => Object.assign(seen, one)",
  "(one) => delete seen[one]",
  "(one) => eval(one)",
  "(one) => { for (last of one) {} }",
  "function () { [native code] }",
])("%s is not known to be pure", (source) => expect(hasPureSyntax(source)).toBe(false));

it("a named callback leads only on an observed list, since a helper's `every` could keep state", () => {
  expect(isLeadingQuantifier("({ server }) => !server.some(isBad)", TEST, true)).toBe(true);
  expect(isLeadingQuantifier("({ server }) => pairs.every(server)", TEST, true)).toBe(false);
});
