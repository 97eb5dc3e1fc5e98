/** The command-line options of `check`. */
import type { Command } from "commander";
import { UsageError } from "../../base/errors.ts";
import type { Method, Verdict } from "../../results/report.ts";
import type { CheckFlags } from "../actions/check.ts";
import type { AllFlags } from "../actions/check-all.ts";
import type { ExitStatus } from "../exit-status.ts";
import {
  addLimits,
  addParameters,
  exampleText,
  jobs,
  modelHelp,
  scenarioOption,
  traceOption,
  wholeOnce,
} from "../input/options.ts";
import { addReporter } from "../input/reporter-flags.ts";
import { parseShard } from "../../analyses/suite/shards.ts";
import { asTyped, collected, once, oneOf } from "../input/values.ts";

const verdicts: readonly Verdict[] = [
  "holds-within-bounds",
  "violated",
  "budget-exceeded",
  "vacuous",
  "invalid-model",
];

const methods: readonly Method[] = ["search", "composition"];

export const addCheck = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("check")
    .description("explores a model; prints the verdict, counts and a shortest counterexample")
    .argument("[MODEL]", modelHelp);
  addChoices(command);
  command
    .option("--from <FILE>", "go on from the end of a trace", once("--from", asTyped))
    .option("--continue", "go on after the first violation, so that every property has its status")
    .option(
      "--verify-reductions",
      "verify symmetric and countsVotes completely, however long it takes",
    );
  addLimits(command);
  addOutputs(command);
  addReporter(command, "with --all: ")
    .option(
      "--shard <I/N>",
      "with --all: the I-th of N parts of the checks, which merge joins",
      once("--shard", parseShard),
    )
    .option(...jobs("with --all: "))
    .option(
      "--watch",
      "check again whenever the file of MODEL, or one that it imports by path, is saved",
    )
    .addHelpText(
      "after",
      exampleText("strategos check two-phase-commit --bug decides-on-first-vote --out trace"),
    )
    .action(async (model: string | undefined, flags: CheckOrAllFlags) => {
      done(await (flags.watch ? watched(model, flags) : runCheckOrAll(model, flags)));
    });
};

const addChoices = (command: Command): Command =>
  addParameters(
    command
      .option("--all", "every scenario and bug of MODEL, or of the catalogue, as it is pinned")
      .option("--nightly", "with --all: what a model calls nightly, too, since it takes long")
      .option("--update", "with --all: write figures that have changed into the model's source")
      .option(...scenarioOption)
      .option(
        "--bug <B>",
        "explore the model with this bug, which has to break its property",
        once("--bug", asTyped),
      )
      .option("--property <P>", "judge this property only; may be repeated", collected),
  ).option(
    "--method <METHOD>",
    `${methods.join(" or ")} of sub-instances; the default depends on the model and its size`,
    once("--method", oneOf("--method", methods)),
  );

const addOutputs = (command: Command): Command =>
  command
    .option(
      "--expect <VERDICT>",
      `exit with 0 on this verdict (${verdicts.join(", ")})`,
      once("--expect", oneOf("--expect", verdicts)),
    )
    .option(...traceOption)
    .option("--dump <FILE.dot>", "draw a small state space for Graphviz", once("--dump", asTyped))
    .option("--force", "let --out, --dump and --output-file replace files")
    .option(
      "--counterexamples <K>",
      "look for K of different causal shape (default: 1)",
      wholeOnce("--counterexamples", 1),
    )
    .option(
      "--samples [N]",
      "show N sample traces of what holds (3, if no number is given)",
      wholeOnce("--samples", 1),
    )
    .option("--coverage", "print all that was covered, rule by rule and field by field")
    .option("--json", "one JSON document on standard output");

type CheckOrAllFlags = CheckFlags & AllFlags & { readonly all?: true; readonly watch?: true };

/** Options that are valid only with `--all`. */
const OF_ALL = ["nightly", "update", "shard", "jobs", "reporter", "outputFile"] as const;
const LIMITS = ["maxStates", "maxDepth", "maxMemory", "timeout"] as const;
const TAKEN_BY_ALL: ReadonlySet<string> = new Set([...OF_ALL, ...LIMITS, "all", "force", "json"]);

/**
 * Runs `--watch`. @throws UsageError for options that write files which the second run could not
 * replace, or that make watching pointless.
 */
const watched = async (model: string | undefined, flags: CheckOrAllFlags): Promise<number> => {
  if (flags.update) throw new UsageError("--watch takes no --update: it would hide what changes");
  const file = (["dump", "outputFile"] as const).find((name) => flags[name] !== undefined);
  if (file !== undefined && !flags.force)
    throw new UsageError(`--watch writes ${optionName(file)} again and again; give it --force`);
  const again = process.argv.slice(2).filter((word) => word !== "--watch");
  return (await import("../actions/watch.ts")).runWatch(model, again);
};

const runCheckOrAll = async (
  model: string | undefined,
  flags: CheckOrAllFlags,
): Promise<ExitStatus> => {
  if (flags.all === undefined) {
    const stray = OF_ALL.find((name) => flags[name] !== undefined);
    if (stray !== undefined) throw new UsageError(`${optionName(stray)} is for --all only`);
    if (model === undefined) throw new UsageError("check: name a MODEL, or give --all");
    return (await import("../actions/check.ts")).runCheck(model, flags);
  }
  const other = Object.keys(flags).find((name) => !TAKEN_BY_ALL.has(name));
  if (other !== undefined) throw new UsageError(`--all takes no ${optionName(other)}`);
  return (await import("../actions/check-all.ts")).runAll(model ?? null, flags);
};

const optionName = (flag: string): string =>
  `--${flag.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
