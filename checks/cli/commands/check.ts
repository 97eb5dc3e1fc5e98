/** The command-line options of `check`. */
import type { Command } from "commander";
import { parseShard } from "../../analyses/suite/shards.ts";
import { UsageError } from "../../base/errors.ts";
import type { Method, Verdict } from "../../results/report.ts";
import type { AllFlags } from "../actions/check-all.ts";
import type { CheckFlags } from "../actions/check.ts";
import type { ExitStatus } from "../execute.ts";
import {
  addCheckpoints,
  assertCheckpointFlags,
  CHECKPOINT_FLAGS,
} from "../options/checkpoint-flags.ts";
import { coordinatorOption } from "../options/queue-option.ts";
import { addReporter } from "../options/reporter-flags.ts";
import {
  addLimits,
  addParameters,
  exampleText,
  jobs,
  modelHelp,
  scenarioOption,
  traceOption,
  wholeOnce,
  workers,
} from "../options/shared.ts";
import { asTyped, collected, once, oneOf } from "../options/values.ts";

const verdicts: readonly Verdict[] = [
  "holds-within-bounds",
  "violated",
  "budget-exceeded",
  "vacuous",
  "invalid-model",
];

const methods: readonly Method[] = ["search", "composition"];

const note = `
A check that hits a limit has no verdict. It then lists what may help, such as a reduction that
applies, and the simulate command for the same scenario.
`;

export const addCheck = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("check")
    .description("explore all states; print the verdict and a shortest counterexample")
    .argument("[MODEL]", modelHelp);
  addChoices(command);
  command
    .option("--from <FILE>", "start from the last state of a saved trace", once("--from", asTyped))
    .option("--continue", "continue after the first violation, to check every property")
    .option(
      "--reduce",
      "skip interleavings that cannot change the verdict (partial-order reduction)",
    )
    .option("--no-reduce", "search in full, even if the scenario sets reduce")
    .option(
      "--verify-reductions",
      "verify exhaustively that symmetry reduction and vote counting preserve the verdict",
    );
  addLimits(command).option(...workers);
  addCheckpoints(command);
  addOutputs(command);
  addReporter(command, "with --all: ")
    .option(
      "--shard <I/N>",
      "with --all: run only shard I of N; combine the results with merge",
      once("--shard", parseShard),
    )
    .option(...jobs("with --all: "))
    .addOption(coordinatorOption("with --all: hand the checks"))
    .option(
      "--cache <DIR>",
      "with --all: keep results in DIR, and skip checks whose inputs are unchanged",
      once("--cache", asTyped),
    )
    .option(
      "--watch",
      "check again whenever the MODEL file, or a file that it imports by path, changes",
    )
    .addHelpText(
      "after",
      note +
        exampleText("strategos check two-phase-commit --bug decides-on-first-vote --out trace"),
    )
    .action(async (model: string | undefined, flags: CheckOrAllFlags) => {
      assertCheckpointFlags(flags);
      done(await (flags.watch ? watched(model, flags) : runCheckOrAll(model, flags)));
    });
};

const addChoices = (command: Command): Command =>
  addParameters(
    command
      .option(
        "--all",
        "check every scenario and bug of MODEL (default: all models) against its expected result",
      )
      .option("--nightly", "with --all: include the slow checks marked nightly")
      .option("--update", "with --all: rewrite changed expected counts in the model's source")
      .option(...scenarioOption)
      .option(
        "--bug <B>",
        "enable this bug, and expect it to violate its property",
        once("--bug", asTyped),
      )
      .option("--property <P>", "check only this property; may be repeated", collected),
  ).option(
    "--method <METHOD>",
    `${methods.join(" or ")}, which solves a recursive protocol from its recursive calls; ` +
      "the default depends on the model and its size",
    once("--method", oneOf("--method", methods)),
  );

const addOutputs = (command: Command): Command =>
  command
    .option(
      "--expect <VERDICT>",
      `exit with 0 if the verdict is this one (${verdicts.join(", ")})`,
      once("--expect", oneOf("--expect", verdicts)),
    )
    .option(...traceOption)
    .option("--dump <FILE.dot>", "write a small state graph for Graphviz", once("--dump", asTyped))
    .option("--force", "let --out, --dump and --output-file replace files")
    .option(
      "--counterexamples <K>",
      "find up to K causally distinct counterexamples (default: 1)",
      wholeOnce("--counterexamples", 1),
    )
    .option(
      "--samples [N]",
      "show N sample traces if all properties hold (default: 3)",
      wholeOnce("--samples", 1),
    )
    .option("--coverage", "print full coverage, by rule and by state field")
    .option("--json", "print the result as JSON");

type CheckOrAllFlags = CheckFlags & AllFlags & { readonly all?: true; readonly watch?: true };

/** Options that are valid only with `--all`. */
const ALL_ONLY = [
  "nightly",
  "update",
  "shard",
  "jobs",
  "queue",
  "cache",
  "reporter",
  "outputFile",
] as const;
const LIMITS = ["maxStates", "maxDepth", "maxMemory", "timeout"] as const;
const TAKEN_BY_ALL: ReadonlySet<string> = new Set([
  ...ALL_ONLY,
  ...LIMITS,
  ...CHECKPOINT_FLAGS,
  "all",
  "workers",
  "force",
  "json",
]);

/**
 * Runs `check --watch`.
 * @throws UsageError for options that defeat watching, or write files that the next run could not
 * overwrite.
 */
const watched = async (model: string | undefined, flags: CheckOrAllFlags): Promise<number> => {
  if (flags.update)
    throw new UsageError("--watch cannot be combined with --update, which would hide changes");
  const file = (["dump", "outputFile"] as const).find((name) => flags[name] !== undefined);
  if (file !== undefined && !flags.force)
    throw new UsageError(`--watch overwrites ${optionName(file)} on every run; add --force`);
  const again = process.argv.slice(2).filter((word) => word !== "--watch");
  return (await import("../actions/watch.ts")).runWatch(model, again);
};

const runCheckOrAll = async (
  model: string | undefined,
  flags: CheckOrAllFlags,
): Promise<ExitStatus> => {
  if (flags.all === undefined) {
    const stray = ALL_ONLY.find((name) => flags[name] !== undefined);
    if (stray !== undefined) throw new UsageError(`${optionName(stray)} is for --all only`);
    if (model === undefined) throw new UsageError("check: name a MODEL, or give --all");
    return (await import("../actions/check.ts")).runCheck(model, flags);
  }
  const other = Object.keys(flags).find((name) => !TAKEN_BY_ALL.has(name));
  if (other !== undefined)
    throw new UsageError(`--all cannot be combined with ${optionName(other)}`);
  return (await import("../actions/check-all.ts")).runAll(model ?? null, flags);
};

const optionName = (flag: string): string =>
  `--${flag.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
