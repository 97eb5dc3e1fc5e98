/** Appends the result of each test file to the journal of its batch. */
import type { Reporter, TestModule } from "vitest/node";
import { appendResult, deferred, type Result } from "../journal.ts";
import { DEFERRED } from "./batch.ts";

const MAX_MESSAGE_LENGTH = 300;

const failureText = (place: string, { message }: { readonly message: string }): string =>
  `${place}: ${message.slice(0, MAX_MESSAGE_LENGTH)}`;

const resultOf = (module: TestModule): Result => {
  const name = module.relativeModuleId;
  const tests = [...module.children.allTests()];
  if (tests[0]?.name === DEFERRED) return deferred(name);

  const failures = [
    ...[module, ...module.children.allSuites()]
      .flatMap((suite) => suite.errors())
      .map((error) => failureText("outside its tests", error)),
    ...tests.flatMap((test) => {
      const { state, errors } = test.result();
      return state === "failed" ? [failureText(test.fullName, errors[0]!)] : [];
    }),
  ];
  const count = (state: string) => tests.filter((test) => test.result().state === state).length;
  const outcome = failures.length === 0 ? "passed" : "failed";
  const counts = { passed: count("passed"), skipped: count("skipped") };
  const { measurement } = module.meta();
  return { name, outcome, ...counts, failures, ...(measurement && { measurement }) };
};

export const journalReporter = (journal: string): Reporter => ({
  onTestModuleEnd: (module) => appendResult(journal, resultOf(module)),
});
