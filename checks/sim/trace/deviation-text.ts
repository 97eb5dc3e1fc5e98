/**
 * Describes each kind of *deviation*: a delay, reordering or fault by which a simulated run differs
 * from the default run. It turns `disk a #4=5` into "a's 4th disk call takes 5 ms", and says at
 * which step a trace shows that text.
 */
import { grouped } from "../../base/text.ts";
import type { WorldFault } from "../../results/constants.ts";
import type { Deviation } from "../kernel/choices.ts";
import { RACE } from "../kernel/link.ts";

type Traits = readonly [
  /**
   * Where a trace shows the text for a delay, reordering or fault:
   * - `choice`: at the step during which the search injected it;
   * - `moved event`: at the step in which the affected event, such as a delayed message, finally
   * runs;
   * - `next step`: at the affected host's next step;
   * - `own entry`: as a step of its own.
   */
  shownAt: "choice" | "moved event" | "next step" | "own entry",
  text: string | undefined,
];

export const deviationText = (deviation: Deviation): string => traitsOf(deviation).text;

/**
 * For a deviation (a delay, reordering or fault in a simulated run), returns its description, and
 * the step at which a trace shows it.
 */
export const traitsOf = (deviation: Deviation) => {
  const { site, index, value } = deviation;
  const [word, rest] = siteWords(deviation);
  const [host = "", peer] = rest.split(">");

  const nth = (noun: string): string => `${host}'s ${ordinal(index)} ${noun}`;
  const delay =
    value === RACE
      ? `is delayed, at most until another one for ${peer} arrives`
      : `takes ${ms(value)}`;
  const fate = FATES[value] ?? `keeps its ${value} unsynced changes`;
  const write = `a write of ${host} to ${peer}`;
  const merge = /^\d/.test(value)
    ? `${write} joins the one before it, and ${cutText(value)}`
    : `${value === "all" ? "several" : "two"} writes of ${host} to ${peer} arrive as one`;
  const busy = `${host} is busy for ${ms(parseInt(value))}`;

  const copyDelay = `takes ${ms(value.split(" ")[1] ?? "")}`;
  const messageFault = `${nth(`message to ${peer}`)} ${
    value === "drop" ? "is lost" : `is duplicated, and the copy ${copyDelay}`
  }`;

  const table: Readonly<Record<string, Traits>> = {
    start: ["moved event", `${host} starts ${ms(Number(value) - 1)} late`],
    send: ["moved event", `the ${ordinal(Number(rest))} request is sent ${ms(value)} late`],
    timer: ["next step", `${nth("timer")} fires ${ms(value)} late`],
    net: ["moved event", `${nth(`message to ${peer}`)} ${delay}`],
    ipc: ["moved event", `${nth(`message to ${peer}`)} ${delay}`],
    disk: ["moved event", `${nth("disk call")} takes ${ms(value)}`],
    arrive: ["moved event", `${nth(`message to ${peer}`)} arrives ${lateness(value)}`],
    work: ["moved event", `${nth("job on the thread pool")} takes ${ms(value)}`],
    pool: ["moved event", `work on ${host}'s thread pool completes ${lateness(value)}`],
    again: ["moved event", `delayed I/O of ${host} completes ${lateness(value)} once more`],
    loop: ["next step", stallText(host, value)],
    tick: ["choice", `${busy} before it sets its ${ordinal(index)} timer`],
    split: ["moved event", `${write} ${cutText(value)}`],
    merge: ["choice", merge],
    close: ["choice", `a connection of ${host} ends with ${value}`],
    accept: ["choice", `${peer} accepts a connection only after ${host} has seen it connect`],
    listener: ["choice", `server ${value} of those that share a port of ${host} gets a connection`],
    reset: ["choice", `${host} closes a connection with unread data, which resets it`],
    window: ["choice", `a connection of ${host} has small buffers, so its writes stall`],
    port: ["choice", `${host} reads a message port before its other I/O`],
    overlap: [
      "choice",
      `an asynchronous disk call of ${host} takes effect in the middle of a step`,
    ],
    size: ["choice", `${host} reads a file only up to the size that it had before`],
    unsynced: ["choice", `after the power loss, ${fileText(rest)} ${fate}`],
    write: ["choice", `a write of ${host} to its full disk succeeds in part`],
    fsync: ["choice", `after a failed fsync of ${host}, the data can still be saved`],
    before: ["own entry", faultText(host, value)],
    after: ["own entry", faultText(host, value)],
    io: ["choice", faultText(host, value)],
    link: ["choice", faultText(host, value)],
    idle: ["next step", `an idle connection of ${value.split(" ")[1]} to ${host} breaks`],
    statement: ["choice", faultText(host, value)],
    message: ["moved event", messageFault],
    datagram: ["moved event", messageFault],
    copy: ["moved event", `a further copy of ${host}'s message to ${peer} ${copyDelay}`],
    blocked: ["choice", "the partition holds messages back, instead of losing them"],
    lasting: ["own entry", outageText(value)],
    slow: ["choice", `slow calls, such as writes, take up to ${ms(value)} each`],
    call: ["moved event", `${nth("slow call")} takes ${ms(value)}`],
    lie: ["moved event", `${host} lies to ${peer}: ${value}`],
    stall: ["moved event", goroutineStallText(host, value)],
    preempt: ["choice", `a statement of ${host} is preempted for ${ms(parseFloat(value))}`],
    step: ["moved event", `a session of ${host} continues ${lateness(value)}`],
  };

  const [shownAt, text] =
    word === "aim" ? aimedTraits(value) : (table[word] ?? ["choice", undefined]);
  return { shownAt, text: deviation.text ?? text ?? `${site} #${index}: ${value}` };
};

const aimedTraits = (value: string): Traits => {
  const [fault, amount = "", ...words] = value.split(" ");
  const [detail = ""] = words;
  const hosts = words.at(-1)?.replaceAll("+", ", ") ?? "";
  const lasting = `for up to ${ms(amount)}`;

  if (fault === "slow")
    return ["choice", `messages from ${hosts} take up to ${ms(detail)} each, ${lasting}`];
  if (fault === "duplicate") {
    const messages = amount === "1" ? "an old message" : `${amount} old messages`;
    return ["moved event", `the network repeats ${messages} to ${hosts}`];
  }
  if (fault === "heal") return ["own entry", "the partition heals"];
  return ["own entry", faultText(hosts, value, lasting)];
};

/** Describes the choice of a lasting outage, such as `crash leader` or `oneWay to n2`. */
const outageText = (value: string): string => {
  const words = value.split(" ");
  const first = words.pop()!.replace("leader", "the leader");
  const fates: Readonly<Record<string, string>> = {
    crash: "crashes",
    partition: "is cut off",
    "oneWay from": "cannot send",
    "oneWay to": "cannot receive",
    partial: "reaches only one other node",
  };
  return `after the other faults, a minority with ${first} ${fates[words.join(" ")]} for good`;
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

const goroutineStallText = (host: string, value: string): string => {
  const [duration = "", place = ""] = value.split(" ");
  const [line, selected] = place.split("/");
  const where = selected === undefined ? "before the lock" : "after the select";
  return `a goroutine of ${host} stalls for ${ms(duration)} ${where} at ${line}`;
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

/**
 * Recovers a path from the name of a choice point, where it is percent-encoded and may be followed
 * by a counter such as ` (2)`.
 */
const fileText = (rest: string): string => {
  const path = decodeURIComponent(rest.replace(/ \(\d+\)$/, ""));
  return path.endsWith("/") ? `the directory ${path}` : path;
};

/**
 * Splits the name of the choice point at which a run deviates from the default, after its first
 * word. For example, `net a>b` (a message from a to b) gives `net` and `a>b`.
 */
export const siteWords = ({ site }: Deviation): readonly [word: string, rest: string] => {
  const [word = "", ...rest] = site.split(" ");
  return [word, rest.join(" ")];
};

const faultText = (host: string, value: string, lasting?: string): string | undefined => {
  const [fault = "", amount = "", ...words] = value.split(" ");
  const side = words.at(-1)?.replaceAll("+", ", ");
  const period = lasting ?? `for ${ms(amount)}`;
  const kept = words[0] === "data" ? ", and its disk keeps new names but not their data" : "";
  const direction = Number(amount) > 0 ? "forward" : "back";
  const loss = amount === "RST" ? "a message is lost" : "a reply is cut short";

  const texts: Readonly<Record<string, string>> = {
    crash: `${host} crashes`,
    powerLoss: `${host} loses power${kept}`,
    pause: `${host} pauses for ${ms(amount)}`,
    partition: `a partition cuts off ${side} ${period}`,
    oneWay: `messages ${words[0]} ${side} are blocked ${period}`,
    clockJump: `${host}'s clock jumps ${direction} by ${ms(Math.abs(Number(amount)))}`,
    clockDrift: `${host}'s clock runs at ${amount} times the true speed`,
    slowDisk: `a disk call of ${host} stalls for ${ms(amount)}`,
    diskError: `a disk call of ${host} fails with ${amount}`,
    disconnect: `a connection of ${host} breaks, and ${loss}`,
    slowStatement: `a statement of ${host} takes ${ms(amount)}`,
  } satisfies Record<Exclude<WorldFault, "restart" | "drop" | "duplicate">, string>;
  return texts[fault];
};

const ms = (amount: string | number): string =>
  `${Number.isNaN(Number(amount)) ? amount : grouped(Number(amount))} ms`;

const ordinal = (number: number): string => {
  const isTeen = Math.floor(number / 10) % 10 === 1;
  return grouped(number) + ((isTeen ? undefined : ["th", "st", "nd", "rd"][number % 10]) ?? "th");
};
