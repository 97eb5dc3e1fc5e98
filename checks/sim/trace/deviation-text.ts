/** Describes a deviation in words. */
import { grouped } from "../../base/text.ts";
import type { WorldFault } from "../../results/constants.ts";
import type { Deviation } from "../kernel/choices.ts";
import { FAULTS_AT } from "../kernel/faults.ts";
import { RACE } from "../kernel/link.ts";

export const deviationText = (deviation: Deviation): string => {
  const { site, index, value } = deviation;
  const [word, rest] = siteWords(deviation);
  const [host = "", peer] = rest.split(">");
  const nth = (noun: string): string => `${host}'s ${ordinal(index)} ${noun}`;
  const delay =
    value === RACE ? `is delayed until another one for ${peer} arrives` : `takes ${ms(value)}`;
  const fate = FATES[value] ?? `keeps its ${value} unsynced changes`;
  const texts: Readonly<Record<string, string>> = {
    start: `${host} starts ${ms(Number(value) - 1)} late`,
    timer: `${nth("timer")} fires ${ms(value)} late`,
    net: `${nth(`message to ${peer}`)} ${delay}`,
    ipc: `${nth(`message to ${peer}`)} ${delay}`,
    disk: `${nth("disk call")} takes ${ms(value)}`,
    arrive: `${nth(`message to ${peer}`)} arrives ${lateness(value)}`,
    work: `${nth("job on the thread pool")} takes ${ms(value)}`,
    pool: `work on ${host}'s thread pool completes ${lateness(value)}`,
    again: `delayed I/O of ${host} completes ${lateness(value)} once more`,
    loop: stallText(host, value),
    tick: `${host} is busy for ${ms(parseInt(value))} before it sets its ${ordinal(index)} timer`,
    split: `a write of ${host} to ${peer} ${cutText(value)}`,
    merge:
      value === "previous"
        ? `two writes of ${host} to ${peer} arrive as one`
        : `a write of ${host} to ${peer} joins the one before it, and ${cutText(value)}`,
    close: `a connection of ${host} ends with ${value}`,
    unsynced: `after the power loss, ${fileText(rest)} ${fate}`,
    write: `a write of ${host} to its full disk succeeds in part`,
    fsync: `after a failed fsync of ${host}, the data can still be saved`,
  };
  const text = word in FAULTS_AT ? faultText(host, value) : texts[word];
  return text ?? `${site} #${index}: ${value}`;
};

const lateness = (value: string): string =>
  Number(value) === 0 ? "after other I/O that is due" : `${ms(value)} late`;

const stallText = (host: string, value: string): string => {
  const [amount = "", io] = value.split(" ");
  const polls = "polls for I/O before it runs its timers";
  if (Number(amount) < 1 && io === undefined) return `${host} finds more events due in this turn`;
  if (Number(amount) < 1) return `${host} ${polls}`;
  return `${host} is busy for ${ms(amount)}${io === undefined ? "" : `, and then ${polls}`}`;
};

const cutText = (value: string): string =>
  /^\d/.test(value)
    ? `is cut after ${value.includes(",") ? "bytes" : "byte"} ${value.replaceAll(",", ", ")}`
    : "arrives in two parts";

const FATES: Readonly<Record<string, string>> = {
  kept: "keeps its unsynced changes",
  "first 1": "keeps only its first unsynced change",
  torn: "has a torn write",
  zeroed: "has its new size without the data",
  reordered: "lacks a sector but has later ones",
};

/** A choice point escapes the characters of a path that tokens use, and may count its choices. */
const fileText = (rest: string): string => {
  const path = decodeURIComponent(rest.replace(/ \(\d+\)$/, ""));
  return path.endsWith("/") ? `the directory ${path}` : path;
};

/** The first word of a deviation's choice point, and the rest, which names its hosts. */
export const siteWords = ({ site }: Deviation): readonly [word: string, rest: string] => {
  const [word = "", ...rest] = site.split(" ");
  return [word, rest.join(" ")];
};

const faultText = (host: string, value: string): string | undefined => {
  const [fault = "", amount = "", ...words] = value.split(" ");
  const side = words.at(-1)?.replaceAll("+", ", ");
  const kept = words[0] === "data" ? ", and its disk keeps new names but not their data" : "";
  const direction = Number(amount) > 0 ? "forward" : "back";
  const texts: Readonly<Record<string, string>> = {
    crash: `${host} crashes`,
    powerLoss: `${host} loses power${kept}`,
    pause: `${host} pauses for ${ms(amount)}`,
    partition: `a partition cuts off ${side} for ${ms(amount)}`,
    oneWay: `messages ${words[0]} ${side} are blocked for ${ms(amount)}`,
    clockJump: `${host}'s clock jumps ${direction} by ${ms(Math.abs(Number(amount)))}`,
    clockDrift: `${host}'s clock runs at ${amount} times the true speed`,
    slowDisk: `a disk call of ${host} stalls for ${ms(amount)}`,
    diskError: `a disk call of ${host} fails with ${amount}`,
  } satisfies Record<Exclude<WorldFault, "restart">, string>;
  return texts[fault];
};

const ms = (amount: string | number): string =>
  `${Number.isNaN(Number(amount)) ? amount : grouped(Number(amount))} ms`;

const ordinal = (number: number): string => {
  const isTeen = Math.floor(number / 10) % 10 === 1;
  return grouped(number) + ((isTeen ? undefined : ["th", "st", "nd", "rd"][number % 10]) ?? "th");
};
