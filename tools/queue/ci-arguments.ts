/** The command line of `.ci/run`. */
import { InvalidArgumentError, Option } from "commander";
import { parseShard, type ShardChoice } from "../../checks/analyses/suite/shards.ts";
import { queueCommand, wholeNumber } from "./arguments.ts";

/** In minutes from the start. A slow machine may reach the soak late, but never skips it. */
export const SCHEDULE = { rotationEnd: 45, soakEnd: 58, minSoak: 6 };

export interface CiRequest {
  /** `merge` is the default: the gate, the rotation and the soak. */
  readonly part: "merge" | "gate" | "all" | "soak";
  readonly shard: ShardChoice;
  readonly seed: number | undefined;
  readonly soakMinutes: number | undefined;
  /** Whether `--all` ignores the results of an earlier run. */
  readonly isFresh: boolean;
  readonly isRecorded: boolean;
  readonly isPlan: boolean;
}

const shardOf = (text: string): ShardChoice => {
  try {
    return parseShard(text);
  } catch {
    throw new InvalidArgumentError("Expected I/N with I from 1 to N, such as 1/3.");
  }
};

const minutesOf = (text: string): number => {
  if (!/^[1-9]\d{0,3}$/.test(text)) throw new InvalidArgumentError("Expected 1 to 9999 minutes.");
  return Number(text);
};

const likeAll = (flags: string, description: string): Option =>
  new Option(flags, description).implies({ all: true }).conflicts(["gate", "soak"]);

export const readCiArguments = (): CiRequest => {
  const { rotationEnd, soakEnd } = SCHEDULE;
  const { gate, all, again, shard, soak, seed, record, plan } = queueCommand(
    "bash .ci/run",
    "all test files, and run nothing else",
  )
    .description(
      `Runs the gate whole, the rotation until minute ${rotationEnd}, and the soak until minute ${soakEnd}.`,
    )
    .addOption(new Option("--gate", "only the gate").conflicts(["soak", "record"]))
    .addOption(likeAll("--all", "the gate and the whole rotation, without a deadline; resumes"))
    .addOption(likeAll("--again", "as --all, but repeats what has passed"))
    .addOption(likeAll("--shard <I/N>", "as --all, but only part I of N").argParser(shardOf))
    .addOption(
      new Option("--soak <minutes>", "only the soak").argParser(minutesOf).conflicts("record"),
    )
    .option("--seed <N>", "of the rotation and the soak; by default from the commit", wholeNumber)
    .parse()
    .opts<
      {
        [flag in "gate" | "all" | "again" | "record" | "plan"]?: true;
      } & { shard?: ShardChoice; soak?: number; seed?: number }
    >();

  return {
    part: all || record ? "all" : gate ? "gate" : soak === undefined ? "merge" : "soak",
    shard: shard ?? { index: 1, count: 1 },
    seed,
    soakMinutes: soak,
    isFresh: again === true || record === true,
    isRecorded: record === true,
    isPlan: plan === true,
  };
};
