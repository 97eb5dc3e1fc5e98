/** The options of `check` for checkpoints. */
import type { Command } from "commander";
import { UsageError } from "../../base/errors.ts";
import type { CheckpointFlags } from "../../jobs/checkpoint/checkpoints.ts";
import { asTyped, once, seconds } from "./values.ts";

export const CHECKPOINT_FLAGS = ["checkpoint", "checkpointEvery", "resume"] as const;

export const addCheckpoints = (command: Command): Command =>
  command
    .option(
      "--checkpoint <DIR>",
      "save the search in DIR as it goes, and when a limit or Ctrl-C stops it",
      once("--checkpoint", asTyped),
    )
    .option(
      "--checkpoint-every <SECONDS>",
      "the time between two checkpoints (default: 60)",
      once("--checkpoint-every", seconds("--checkpoint-every")),
    )
    .option("--resume", "continue from the last checkpoint in DIR; without one, start");

/** The flags that rule out checkpoints, and why. */
const EXCLUDED: Readonly<Record<string, (value: unknown) => string | false>> = {
  reduce: (value) => value === true && "--reduce, which starts again whenever it learns more",
  method: (value) => value === "composition" && "--method composition, which visits no states",
  watch: () => "--watch: a changed model cannot be resumed",
  cache: () => "--cache, which must not keep what another version of strategos has searched",
};

/** @throws UsageError for flags that cannot be combined. */
export const assertCheckpointFlags = (flags: CheckpointFlags): void => {
  if (flags.checkpoint === undefined) {
    if (flags.resume) throw new UsageError("--resume needs --checkpoint DIR");
    if (flags.checkpointEvery === undefined) return;
    throw new UsageError("--checkpoint-every needs --checkpoint DIR");
  }
  if (flags.checkpoint === "") throw new UsageError("--checkpoint: expected the name of a folder");
  for (const [name, value] of Object.entries(flags)) {
    const other = EXCLUDED[name]?.(value);
    if (other) throw new UsageError(`--checkpoint cannot be combined with ${other}`);
  }
};
