/** Reads the stacks that a Go program prints when it gets SIGQUIT. */

const MAX = { goroutines: 3, frames: 8 };
const BUSY = /^goroutine \d+ .*\[(?:running|runnable)/;
/** A function with its arguments, and on the next line its file. */
const FRAME = /^(\S+)\(.*\)\n\t(.+:\d+)/gm;
const PLUMBING = /^(?:runtime\.|sync\.|internal\/)|\/stepped\./;

/** Lists the frames of each goroutine that was not blocked, in the form of a panic's stack. */
export const busyStacksIn = (dump: string): string =>
  dump
    .split("\n\n")
    .filter((goroutine) => BUSY.test(goroutine))
    .map((goroutine) => [...goroutine.matchAll(FRAME)].filter(([, name]) => !PLUMBING.test(name!)))
    .filter((frames) => frames.length > 0)
    .slice(0, MAX.goroutines)
    .flatMap((frames) => [
      "a goroutine was busy in:\n",
      ...frames
        .slice(0, MAX.frames)
        .map(([, name, place]) => `  ${name!.split("/").at(-1)} (${place})\n`),
    ])
    .join("");
