/** Renders a run as JUnit's XML: one test case, which passes only if nothing was found. */
import { plain } from "../render/terminal.ts";
import { attributes, escaped, XML_DECLARATION } from "../suite/junit.ts";
import { excerpt, summaryOf, type AnyRun } from "./run-summary.ts";
import { runText } from "./run-text.ts";

const SUITE = "strategos test";

export const runJunit = (run: AnyRun): string => {
  const { report } = run;
  const { verdict, workload, bounds } = report;
  const { title, headline, sentences } = summaryOf(report);
  // As for models, a run without a verdict is an error and not a failure.
  const isError = verdict === "budget-exceeded" || verdict === "invalid-model";
  const isPass = verdict === "nothing-found";
  const time = bounds.seconds.toFixed(3);
  const counts = { tests: 1, failures: Number(!isPass && !isError), errors: Number(isError), time };
  const element = isPass ? "system-out" : isError ? "error" : "failure";
  const about = isPass
    ? ""
    : attributes({ message: [headline, ...sentences].join("; "), type: verdict });
  const name = excerpt(workload, 200);
  return `${[
    XML_DECLARATION,
    `<testsuites${attributes({ name: SUITE, ...counts })}>`,
    `  <testsuite${attributes({ name, ...counts, skipped: 0 })}>`,
    `    <testcase${attributes({ classname: name, name: title, time })}>`,
    `      <${element}${about}>${escaped(plain(runText(run)))}</${element}>`,
    "    </testcase>",
    "  </testsuite>",
    "</testsuites>",
  ].join("\n")}\n`;
};
