/** The command-line options of `simulate`. */
import type { Command } from "commander";
import { UsageError } from "../../base/errors.ts";
import type { WorldFlags } from "../actions/simulate-world.ts";
import type { SimulateFlags } from "../actions/simulate.ts";
import { coordinatorOption } from "../options/queue-option.ts";
import { addParameters, scenarioOption, wholeOnce } from "../options/shared.ts";
import { asTyped, collected, once, seconds } from "../options/values.ts";

const note = `
For a model, the schedules are guided by default: most continue from a rare state that an earlier
one reached, which finds deep bugs. They run on all cores, and the result depends on the seed alone.
Liveness properties are checked where a run ends or closes a fair cycle. With --seed, --runs or
--steps but without --guided, each schedule starts afresh, and no cycle is checked.

A counterexample is shrunk until no action can be removed. Finding none proves little, since only a
random sample of schedules is run. The report names every property that was not checked.

A world is ordinary asynchronous code on simulated hosts (see strategos init --sim). A schedule is a
list of deviations from the calm run, such as a late message or a crash. Up to half of the runs try
single deviations in turn, and the rest are random. The result does not depend on --jobs. A
violation is shrunk, and printed with a token for --replay.

The faults are crash, powerLoss, restart, pause, partition, oneWay, clockJump, clockDrift, slowDisk
and diskError. --fault crash=2 allows two crashes in a run; --fault crash.server=1 allows one of the
host named server, or of server1, server2 and so on together. N may be "unlimited".

Exit status: 0 if the result is the expected one (no violation, or the violation that the scenario
or bug declares); 1 if it is not, or if the search was vacuous; 2 if the model is invalid or the
world cannot be simulated; 3 if time or memory ran out, or after Ctrl-C.

Example:
  $ strategos simulate raft --bug figure-8 --guided --seed 7
  $ strategos simulate sim/shop.world.ts --fault crash=1 --deviations 2
`;

const GROUPS = { model: "Options for models:", world: "Options for worlds:" };

export const addSimulate = (program: Command, done: (status: number) => void): void => {
  const command = program
    .command("simulate")
    .description("run random schedules on a large model, or on a world of ordinary async code")
    .argument(
      "<MODEL>",
      "the name of a catalogue model, or the path of a module that exports a model or a world",
    );
  addShared(command);
  addForModels(command.optionsGroup(GROUPS.model));
  addForWorlds(command.optionsGroup(GROUPS.world));
  command
    .addHelpText("after", note)
    .action(async (name: string, flags: SimulateFlags & WorldFlags) => {
      const { loadModelOrWorld } = await import("../../io/loaders/load-world.ts");
      const loaded = await loadModelOrWorld(name, flags.world);
      if ("world" in loaded) {
        refuseGroup(command, "model", `${name} exports a world`);
        const { runSimulateWorld } = await import("../actions/simulate-world.ts");
        return done(await runSimulateWorld(name, loaded, flags));
      }
      refuseGroup(command, "world", `${name} is a model`);
      const { runSimulate } = await import("../actions/simulate.ts");
      done(await runSimulate(name, loaded, flags));
    });
};

const addShared = (command: Command): Command =>
  command
    .option("--property <P>", "check only this property; may be repeated", collected)
    .option(
      "--runs <N>",
      "number of schedules (default: 100,000 guided, else 1,000; for a world 10,000)",
      wholeOnce("--runs", 1),
    )
    .option("--seed <S>", "seed for the random schedules (default: 1)", wholeOnce("--seed", 0))
    .option(
      "--steps <K>",
      "maximum steps per schedule (default: 1,000 guided, else 200); for a world, the steps at " +
        "which a run counts as an infinite loop (default: 1,000,000)",
      wholeOnce("--steps", 1),
    )
    .option("--timeout <SECONDS>", "stop after this time", once("--timeout", seconds("--timeout")))
    .option(
      "--jobs <N>",
      "run guided schedules, or those of a world, in N processes (default: the number of cores)",
      wholeOnce("--jobs", 1),
    )
    .addOption(coordinatorOption("hand the schedules"))
    .option(
      "--out <DIR>",
      "write the trace to DIR: trace.html, .json, .mmd and .test.ts; for a model also .itf.json " +
        "and .shiviz.log",
      once("--out", asTyped),
    )
    .option("--force", "let --out replace files")
    .option("--json", "print the result as JSON");

const addForModels = (command: Command): Command =>
  addParameters(
    command
      .option(...scenarioOption)
      .option("--bug <B>", "enable this bug in the model", once("--bug", asTyped)),
  )
    .option("--guided", "guide the schedules (default: unless --runs, --seed or --steps is given)")
    .option(
      "--max-memory <MiB>",
      "stop at this much memory (default if guided: three quarters of free memory)",
      wholeOnce("--max-memory", 1),
    );

const addForWorlds = (command: Command): Command =>
  command
    .option(
      "--world <NAME>",
      "the export to simulate (default: the default export, or the only world)",
      once("--world", asTyped),
    )
    .option(
      "--fault <NAME=N>",
      "override the budget of a fault; NAME.HOST=N for one host; may be repeated",
      collected,
    )
    .option(
      "--duration <MS>",
      "the virtual time after which no fault or delay begins (default: the world's, or 10,000 ms " +
        "and 200 further steps)",
      wholeOnce("--duration", 1),
    )
    .option(
      "--deviations <K>",
      "run all schedules with up to K deviations, and random ones only if --runs is given",
      wholeOnce("--deviations", 0),
    )
    .option("--replay <TOKEN>", "run only the schedule of this token", once("--replay", asTyped))
    .option(
      "--step-timeout <SECONDS>",
      "the CPU time at which one step counts as an infinite loop (default: 10)",
      once("--step-timeout", seconds("--step-timeout")),
    );

/** @throws UsageError if an option of the group was given. */
const refuseGroup = (command: Command, group: keyof typeof GROUPS, why: string): void => {
  const given = command.options.find(
    (option) =>
      option.helpGroupHeading === GROUPS[group] && option.attributeName() in command.opts(),
  );
  if (given !== undefined) throw new UsageError(`${given.long} is for ${group}s only, and ${why}`);
};
