/** Type-level tests of the Vitest matchers for models. */
import { expect } from "vitest";
import { counts } from "../../checks/index.ts";
import "../../checks/vitest.ts";
import type { Model } from "../../models/language/protocol.ts";

declare const model: Model;

void [
  expect(model).toHold(),
  expect(model).not.toHold({ scenario: "small", parameters: { voters: 3 }, maxStates: 9 }),
  expect(model).toViolate(),
  expect(model).toViolate({ bug: "hasty", within: 3 }),
  expect(model).toViolate("bound", { bug: "hasty" }),
  expect(model).toReach("binds-one", { within: 3 }),
  expect(Promise.resolve(model)).resolves.toHold(),
  counts(model, { bug: "hasty" }).then(
    ({ states, generated, depth }) => states + generated + depth,
  ),
];

// @ts-expect-error a property is selected by its name
void expect(model).toViolate(3);

// @ts-expect-error toReach needs the name of a goal
void expect(model).toReach();

// @ts-expect-error `within` applies only to toViolate and toReach
void expect(model).toHold({ within: 3 });

// @ts-expect-error 'scenarios' does not exist
void expect(model).toHold({ scenarios: "small" });

// @ts-expect-error `seek` is set by toReach, not passed as an option
void expect(model).toHold({ seek: "binds-one" });

// @ts-expect-error a number is not a model
void expect(3).toHold();

void [
  expect("logs").toBeExplainedBy(model, { mapping: "raft" }),
  expect([{ node: "a", on: "Tick" }]).not.toBeExplainedBy(model, { unlogged: ["Tick"] }),
];

// @ts-expect-error a number is not a log
void expect(3).toBeExplainedBy(model);

// @ts-expect-error 'unloged' does not exist
void expect("logs").toBeExplainedBy(model, { unloged: [] });
