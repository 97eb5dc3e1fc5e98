/** Shrinks a failing schedule until no deviation can be removed. */
import { range } from "../../base/collections.ts";
import { ddminAsync } from "../../base/ddmin.ts";
import type { Deviation, RunSchedule } from "../kernel/choices.ts";
import { JITTER } from "../kernel/run.ts";
import { siteWords } from "../trace/deviation-text.ts";
import type { Subject } from "./play.ts";
import { rerun } from "./replay.ts";

type Deviations = readonly Deviation[];

/**
 * Removes deviations and cuts, and shortens delays, while the same property is violated.
 * @param isStopped ends the shrinking early.
 */
export const shrink = async (
  subject: Subject,
  schedule: RunSchedule,
  property: string,
  isStopped: () => boolean,
): Promise<RunSchedule> => {
  const failing = async (deviations: Deviations): Promise<Deviations | null> => {
    if (isStopped()) return null;
    const result = await rerun(subject, { ...schedule, deviations });
    return result.property === property ? result.schedule.deviations : null;
  };
  const simplified = async (all: Deviations, at: number): Promise<Deviations | null> => {
    for (const variant of simplerAt(all, at)) {
      const taken = await failing(variant);
      if (taken !== null) return taken;
    }
    return null;
  };
  let least = schedule.deviations;
  // Each round removes a deviation or a cut, or shortens a delay, so the loop ends.
  for (let before: Deviations | null = null; least !== before;) {
    before = least = await ddminAsync(least, failing);
    for (let at = 0; at < least.length;) {
      const simpler = await simplified(least, at);
      if (simpler === null) at++;
      else least = simpler;
    }
  }
  return { ...schedule, deviations: least };
};

/** The schedules in which one deviation is simpler, or in which it is gone with its numbers. */
function* simplerAt(all: Deviations, at: number): Generator<Deviations> {
  const deviation = all[at]!;
  const [word] = siteWords(deviation);
  if (word === "arrive") yield* renumbered(all, at, [], 1);
  if (word === "accept") yield* renumbered(all, at, [], -1);
  if (deviation.value === "all") yield all.with(at, { ...deviation, value: "previous" });
  if (word === "again") yield* addedUp(all, at);
  if (word === "merge" || word === "split") {
    const cuts = ["previous", "all"].includes(deviation.value) ? [] : deviation.value.split(",");
    // A merged write has one part fewer of its own.
    const parts = word === "merge" ? cuts.length : cuts.length + 1;
    const halves = [cuts.slice(0, cuts.length >> 1), cuts.slice(cuts.length >> 1)];
    const fewer = cuts.length > 1 ? [...halves, ...cuts.map((_, i) => cuts.toSpliced(i, 1))] : [];
    for (const kept of [[], ...fewer]) {
      const rest = kept.length === 0 ? [] : [{ ...deviation, value: kept.join() }];
      yield all.toSpliced(at, 1, ...rest);
      yield* renumbered(all, at, rest, kept.length === 0 ? 1 - parts : kept.length - cuts.length);
    }
  } else
    for (const delay of JITTER)
      if (Number(deviation.value) > delay)
        yield all.with(at, { ...deviation, value: String(delay) });
}

/** Replaces a second delay of an event by a longer first one. */
const addedUp = (all: Deviations, at: number): readonly Deviations[] => {
  const { site, index, value } = all[at]!;
  const [, host] = siteWords(all[at]!);
  const rest = all
    .toSpliced(at, 1)
    .map((one) =>
      one.site === site && one.index > index ? { ...one, index: one.index - 1 } : one,
    );
  return all.slice(0, at).flatMap((first, position) => {
    const [word, hosts] = siteWords(first);
    if (!["arrive", "pool"].includes(word) || hosts.split(">").at(-1) !== host) return [];
    const sum = Number((Number(first.value) + Number(value)).toFixed(3));
    return [rest.with(position, { ...first, value: String(sum) })];
  });
};

/** A write's own parts are not renumbered, and this many deviations may be about them. */
const MAX_OWN = 2;

/**
 * Replaces a cut, a merge, a late accept, or a delay that has merged two writes. That changes the number of
 * messages by `shift`, so the later choices that count these messages, or the steps of their
 * receiver, get other numbers.
 */
const renumbered = (
  all: Deviations,
  at: number,
  replacement: Deviations,
  shift: number,
): readonly Deviations[] => {
  const [, link] = siteWords(all[at]!);
  const [, receiver] = link.split(">");
  const sites = new Set([
    ...["net", "ipc", "arrive"].map((word) => `${word} ${link}`),
    ...["before", "after"].map((word) => `${word} ${receiver}`),
  ]);
  const later = all.slice(at + 1).filter(({ site }) => sites.has(site));
  return range(Math.min(later.length, MAX_OWN + 1)).map((own) => {
    const moved = new Set(later.slice(own));
    return all
      .toSpliced(at, 1, ...replacement)
      .map((one) => (moved.has(one) ? { ...one, index: one.index + shift } : one));
  });
};
