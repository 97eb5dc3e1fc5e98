/** Describes a deviation in words. */
import { grouped } from "../../base/text.ts";
import { WORLD_FAULTS } from "../../results/constants.ts";
import type { Deviation } from "../kernel/choices.ts";
import { RACE } from "../kernel/link.ts";

export const deviationText = (deviation: Deviation): string => {
  const { site, index, value } = deviation;
  const [word, rest] = siteWords(deviation);
  const [host = "", peer] = rest.split(">");
  const nth = (noun: string): string => `${host}'s ${ordinal(index)} ${noun}`;
  switch (word) {
    case "start":
      return `${host} starts ${ms(Number(value) - 1)} late`;
    case "timer":
      return `${nth("timer")} fires ${ms(value)} late`;
    case "net":
    case "ipc":
      return value === RACE
        ? `${nth(`message to ${peer}`)} is delayed until another one for ${peer} arrives`
        : `${nth(`message to ${peer}`)} takes ${ms(value)}`;
    case "disk":
      return `${nth("disk call")} takes ${ms(value)}`;
    case "split":
      return `a write of ${host} to ${peer} arrives in two parts`;
    case "merge":
      return `two writes of ${host} to ${peer} arrive as one`;
    case "close":
      return `a connection of ${host} ends with ${value}`;
    case "unsynced":
      return `after the power loss, ${fileText(rest)} ${FATES[value] ?? `keeps its ${value} unsynced changes`}`;
    case "write":
      return `a write of ${host} to its full disk succeeds in part`;
    case "fsync":
      return `after a failed fsync of ${host}, the data can still be saved`;
    case "before":
    case "after":
    case "io":
      return faultText(host, value.split(" ")) ?? `${site} #${index}: ${value}`;
    default:
      return `${site} #${index}: ${value}`;
  }
};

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

const faultText = (
  host: string,
  [key, amount = "", ...words]: readonly string[],
): string | null => {
  const fault = WORLD_FAULTS.find((known) => known === key);
  const side = words.at(-1)?.replaceAll("+", ", ");
  switch (fault) {
    case "crash":
      return `${host} crashes`;
    case "powerLoss":
      return `${host} loses power${words[0] === "data" ? ", and its disk keeps new names but not their data" : ""}`;
    case "pause":
      return `${host} pauses for ${ms(amount)}`;
    case "partition":
      return `a partition cuts off ${side} for ${ms(amount)}`;
    case "oneWay":
      return `messages ${words[0]} ${side} are blocked for ${ms(amount)}`;
    case "clockJump":
      return `${host}'s clock jumps ${Number(amount) > 0 ? "forward" : "back"} by ${ms(Math.abs(Number(amount)))}`;
    case "clockDrift":
      return `${host}'s clock runs at ${amount} times the true speed`;
    case "slowDisk":
      return `a disk call of ${host} stalls for ${ms(amount)}`;
    case "diskError":
      return `a disk call of ${host} fails with ${amount}`;
    case "restart":
    case undefined:
      return null;
  }
};

const ms = (amount: string | number): string =>
  `${Number.isInteger(Number(amount)) ? grouped(Number(amount)) : amount} ms`;

const ordinal = (number: number): string => {
  const isTeen = Math.floor(number / 10) % 10 === 1;
  return grouped(number) + ((isTeen ? undefined : ["th", "st", "nd", "rd"][number % 10]) ?? "th");
};
