// The demo behind `npm start`, on the Byzantine generals: how many generals tolerate how many
// traitors, the smallest counterexample, why no other decision rule would do better, and why one
// more general suffices. It runs the built CLI as a user would, and prints excerpts of each report,
// so that the story fits on two screens. The HTML pages that the commands write have the rest.
// Exits with 0 if every result is as expected.
import { spawnSync } from "node:child_process";
import { join } from "node:path";

const main = join(import.meta.dirname, "../../dist/checks/cli/main.js");

const INTRODUCTION = `The Byzantine generals: a commander sends an order, and the lieutenants relay it to each other.
Traitors may say anything. The loyal lieutenants must agree (IC1), and must obey a loyal commander
(IC2). Below are excerpts from four runs of the checker.`;

/** Each of `excerpts` matches whole lines of the command's report. */
const CHAPTERS = [
  {
    question: "How many traitors (m) can n generals tolerate?",
    command: "bounds oral-messages --nodes 3..7 --traitors 0..2",
    excerpts: [
      /^ +traitors\n(?:.+\n)+/m,
      /(?<=^ +)n > 3m: .*\n/m,
      /^(?:\* .*\n)+/m,
      /^n\/a: .*\n/m,
    ],
    folder: ".strategos/bounds",
  },
  {
    question: "How do three generals fail? One lie makes a loyal lieutenant disobey.",
    command: "check oral-messages",
    excerpts: [/^lies:\n(?:.+\n)+/m, /^violates .*\n/m, /^ {2}commander: .*\n.*\n/m],
    folder: ".strategos/three-generals",
  },
  {
    question: "Would a cleverer rule help? No: compare three possible runs, called scenes.",
    command: "scenes oral-messages --nodes 3 --traitors 1",
    excerpts: [/^scene 1 +\|.*\n.*\n.*\n/m, /^why no rule meets them\n(?:.+\n)+/m],
    folder: ".strategos/scenes",
  },
  {
    question: "Why do four generals succeed? Each lieutenant obeys the majority of what it hears.",
    command: "scenes oral-messages --nodes 4 --traitors 1",
    excerpts: [/^loyal commander.*\n +Whatever .*\n/m, /^traitor commander\n +Whatever .*\n/m],
    folder: ".strategos/four-generals",
  },
];

const CONCLUSION = `All results are as expected. For the whole story, open these pages in a browser:
  .strategos/scenes/scenes.html         start here: a picture of why three generals fail
  .strategos/bounds/bounds.html         the table of verdicts, with an explanation of each
  .strategos/three-generals/trace.html  how three generals fail, step by step
  .strategos/four-generals/scenes.html  why four generals tolerate one traitor

Play the traitor yourself:     npx strategos explore
Derive a bound for all sizes:  npx strategos bounds reliable-broadcast --for-all
Check a design of your own:    docs/start/tutorial.md`;

/**
 * Runs a command, and returns its report. An unexpected result ends the demo with the whole report.
 *
 * @param {string} command
 * @param {string} folder where the command writes its page
 */
function reportOf(command, folder) {
  const args = [main, ...command.split(" "), "--out", folder, "--force"];
  const { status, signal, error, stdout } = spawnSync(process.execPath, args, {
    encoding: "utf8",
    stdio: ["ignore", "pipe", "inherit"],
    // The excerpts are matched against text without colours.
    env: { ...process.env, NO_COLOR: "1", FORCE_COLOR: undefined },
  });
  if (error) throw error;
  if (status === 0) return stdout;

  console.log(stdout);
  console.error(`start: unexpected result (${signal ?? `exit status ${status}`})`);
  return process.exit(status ?? 1);
}

/**
 * @param {string} report
 * @param {RegExp} pattern
 */
function excerptOf(report, pattern) {
  const found = pattern.exec(report);
  if (found === null) throw new Error(`start: expected ${pattern} in this report:\n${report}`);
  return found[0];
}

console.log(`${INTRODUCTION}\n`);
for (const [index, { question, command, excerpts, folder }] of CHAPTERS.entries()) {
  console.log(`${index + 1}. ${question}\n$ npx strategos ${command}`);
  const report = reportOf(command, folder);
  console.log(excerpts.map((pattern) => excerptOf(report, pattern)).join(""));
}
console.log(CONCLUSION);
