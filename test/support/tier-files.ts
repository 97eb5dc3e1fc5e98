/** Finds the test files that `.ci/run` has to start again after the quick tier. */
import { readdirSync, readFileSync } from "node:fs";

/** What gives a file more tests in the `ci` tier, directly or through a list of cases. */
const GROWS = /\b(?:IS_QUICK|isInThisRun|describeModel)\b|\/violations\.ts"/;

/** The test files of which the quick tier runs nothing, or only a part. */
export const filesBeyondQuickTier = (): string[] =>
  readdirSync("test", { recursive: true, encoding: "utf8" })
    .filter((name) => name.endsWith(".test.ts"))
    .map((name) => `test/${name}`)
    .filter((file) => file.includes(".full.") || GROWS.test(readFileSync(file, "utf8")));
