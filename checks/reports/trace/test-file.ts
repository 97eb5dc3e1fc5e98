/**
 * Renders a counterexample as a Vitest test, which fails for as long as the steps violate the
 * property.
 */
import type { Trace } from "../../semantics/traces/recorded.ts";
import { counted } from "../../base/counted.ts";
import { comment, literal, quoted } from "./literal.ts";

/** Input for a generated regression test: the counterexample to replay, and its origin. */
export interface Pinned {
  readonly model: string;
  /** Module specifier from which the generated test imports the model. */
  readonly module: string;
  readonly trace: Trace;
  /** Length of the counterexample. */
  readonly length: number;
  readonly inRounds: boolean;
  /** The command line that found the counterexample. */
  readonly command: string;
}

export const testFileText = (pinned: Pinned): string => {
  const { module, trace, length, inRounds } = pinned;
  const property = trace.property ?? "";
  const unit = inRounds ? "message" : "action";
  const these = length === 1 ? `this ${unit}` : `these ${counted(length, unit)}`;
  return [
    ...headerOf(pinned, `${property} of ${pinned.model}`, these),
    'import { replay, type Trace } from "strategos";',
    'import { expect, it } from "vitest";',
    `import model from ${quoted(module)};`,
    "",
    `const trace: Trace = ${traceText(trace)};`,
    "",
    `it(${quoted(`${property} is not violated by ${these}`)}, () => {`,
    "  const { outcome, property, story } = replay(model, trace);",
    '  expect(outcome, `${property} is violated\\n${story}\\n`).not.toBe("violates");',
    "});",
    "",
  ].join("\n");
};

const headerOf = (
  { trace, command }: Pinned,
  property: string,
  these: string,
): readonly string[] => {
  const bug = trace.bug ?? null;
  const variant = bug === null ? "" : ` with the bug ${bug}`;
  const sentences = [
    `${property} is violated by ${these} in the scenario ${trace.scenario}${variant}.`,
    `Found by: ${command}`,
    "The test fails for as long as these steps violate it. It passes once the property holds " +
      "after them, or they cannot happen any more.",
    ...(bug === null ? [] : ["Without the line `bug`, it tests the unmodified model."]),
  ];
  return sentences.flatMap(comment);
};

/**
 * Renders a trace with one line for each field and step, so that steps are easy to delete and to
 * diff.
 */
const traceText = ({ counterexample, ...choice }: Trace): string => {
  const { traitors, initial, steps, loop } = counterexample;
  const field = (indent: number, name: string, value: unknown): string => {
    const start = `${" ".repeat(indent)}${name}: `;
    return `${start}${literal(value, indent, start.length)},`;
  };
  return [
    "{",
    ...Object.entries(choice).map(([name, value]) => field(2, name, value)),
    "  counterexample: {",
    ...(traitors === undefined ? [] : [field(4, "traitors", traitors)]),
    field(4, "initial", initial),
    ...(steps.length === 0
      ? ["    steps: [],"]
      : ["    steps: [", ...steps.map((step) => `      ${literal(step, 6)},`), "    ],"]),
    ...(loop === undefined ? [] : [field(4, "loop", loop)]),
    "  },",
    "}",
  ].join("\n");
};
