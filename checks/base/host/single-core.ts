/**
 * Keeps this thread, and the processes that it starts, on one core. Two processes that take turns
 * otherwise get a core each, and every turn has to wake an idle core. In a virtual machine that takes
 * ten times as long as a switch on one core. This needs Linux and `taskset`, and elsewhere does nothing.
 */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { orNull } from "../values.ts";
import { usableCores } from "./machine.ts";

/** The cores as lists for `taskset`, and the number of callers that keep the thread on one. */
let confinement: { thread: string; one: string; all: string; holders: number } | null = null;

const allow = (thread: string, cores: string): void =>
  void orNull(() => execFileSync("taskset", ["-pc", cores, thread], { stdio: "ignore" }));

const describeThread = () => {
  const stat = readFileSync("/proc/thread-self/stat", "utf8");
  const status = readFileSync("/proc/thread-self/status", "utf8");
  return {
    thread: stat.split(" ")[0]!,
    one: stat.split(") ").at(-1)!.split(" ")[36]!,
    all: /^Cpus_allowed_list:\s*(\S+)/m.exec(status)![1]!,
    holders: 0,
  };
};

/** Confines the thread to the core on which it runs. Returns the function that undoes that. */
export const keepToOneCore = (): (() => void) => {
  const held = (confinement ??= usableCores() > 1 ? orNull(describeThread) : null);
  if (held === null) return () => {};

  if (held.holders++ === 0) allow(held.thread, held.one);
  return () => {
    if (--held.holders > 0) return;
    allow(held.thread, held.all);
    confinement = null;
  };
};

/** Starts a process that must not inherit the confinement, such as a worker. */
export const onAllCores = <T>(start: () => T): T => {
  if (confinement === null) return start();
  const { thread, one, all } = confinement;
  allow(thread, all);
  try {
    return start();
  } finally {
    allow(thread, one);
  }
};
