/**
 * The schedules that a search of `w.races` tries first. Most races need only one preemption
 * (Musuvathi and Qadeer, PLDI 2007): one request runs between two statements of the other.
 */
import { range } from "../../base/collections.ts";
import type { ChoiceStrategy, Deviation } from "../kernel/choices.ts";
import type { Run } from "../kernel/interfaces.ts";
import type { LateHold } from "../serial/conflicts.ts";
import type { Branch } from "./branches.ts";
import type { Subject } from "./play.ts";

/** More pauses than this in one run could add up to a timeout of the application. */
const MAX_PAUSES = 16;

const isPreemption = (site: string): boolean => site.startsWith("preempt ");

const isHeadStart = ({ site }: Branch): boolean => site.startsWith("send ");

const isToServer = (site: string, servers: readonly string[]): boolean =>
  site.startsWith("net ") && servers.some((name) => site.endsWith(`>${name}`));

const isFromServer = (site: string, servers: readonly string[]): boolean =>
  servers.some((name) => site.startsWith(`net ${name}>`));

const longestDelay = ({ menus }: Subject): string => `${Math.max(1, ...menus.delays)}`;

/** Two groups of indices into `branches`: a statement is slow, or a request has a head start. */
export const likelyRaces = (
  branches: readonly Branch[],
  subject: Subject,
  servers: readonly string[],
) => {
  const isSlowStatement = ({ site, value }: Branch): boolean =>
    value === longestDelay(subject) && isToServer(site, servers);
  return [isSlowStatement, isHeadStart].map((isInGroup) =>
    range(branches.length).filter((at) => isInGroup(branches[at]!)),
  );
};

/** Pauses at every preemption point, so that two statements advance in turns. */
const alternatingStrategy = (): ChoiceStrategy => {
  let pauses = 0;
  return (point) =>
    isPreemption(point.name) && pauses++ < MAX_PAUSES ? (point.menu().at(-1)?.[0] ?? null) : null;
};

/**
 * Returns the strategy for the random run `index`, or null to leave that run random. Two in three
 * runs send one request late, and delay the other's next statement so that it is overtaken, until
 * each sending time was tried. One more run pauses statements at their preemption points.
 */
export const overtakingStrategy = (
  index: number,
  branches: readonly Branch[],
  subject: Subject,
  servers: readonly string[],
): ((run: () => Run) => ChoiceStrategy) | null => {
  if (subject.trial === undefined) return null;
  if (index === 2 && branches.some(({ site }) => isPreemption(site))) return alternatingStrategy;
  if (index % 3 === 2) return null;
  // Writes tend to follow reads, so the longest head starts come first.
  const headStart = branches
    .filter(isHeadStart)
    .toSorted((a, b) => Number(b.value) - Number(a.value))[index - Math.floor(index / 3)];
  return headStart === undefined ? null : overtakeAfter(headStart, subject, servers);
};

/**
 * Returns the strategy for one run: it sends a request late, and delays the next statement.
 * @param holdsReply whether to delay the next reply of a server instead.
 */
export const overtakeAfter = (
  headStart: Pick<Deviation, "site" | "value">,
  subject: Subject,
  servers: readonly string[],
  holdsReply = false,
): ((run: () => Run) => ChoiceStrategy) => {
  const isHeld = holdsReply ? isFromServer : isToServer;
  let sentAt = Infinity;
  return (run) =>
    ({ name }) => {
      if (name === headStart.site) {
        sentAt = run().now + Number(headStart.value);
        return headStart.value;
      }
      if (run().now < sentAt || !isHeld(name, servers)) return null;
      sentAt = Infinity;
      return longestDelay(subject);
    };
};

/** Returns the strategy for one run: it delays one statement of late work. */
export const holdLateStatement = (
  { from, skipped }: LateHold,
  subject: Subject,
  servers: readonly string[],
): ((run: () => Run) => ChoiceStrategy) => {
  let messages = 0;
  return (run) =>
    ({ name }) => {
      const isDue = run().now >= run().setUpUntil + from && isToServer(name, servers);
      return isDue && messages++ === skipped ? longestDelay(subject) : null;
    };
};
