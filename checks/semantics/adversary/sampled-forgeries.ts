/** Offers a few random forgeries in place of all, for runs that need only some of a model's steps. */
import { distinctBy, range } from "../../base/collections.ts";
import { OutsideSchema, unlessThrows } from "../../base/errors.ts";
import { Random } from "../../base/random.ts";
import type { MessageType } from "../../model/instance.ts";
import { randomValueOf } from "../../model/schema/random-value.ts";
import type { Interned } from "../network/envelopes.ts";
import { canForge } from "./forgeable.ts";
import type { Forgery } from "./forgeries.ts";
import type { ForgeryLister } from "./menus.ts";

/** The number of random payloads that are drawn for each type of message. */
const DRAWS = 200;
/** The most forgeries of one type that are offered at a time. */
const MAX_OFFERED = 16;

/** Returns a lister whose forgeries are among those of `forgeriesBy`, and in the same order. */
export const sampledForgeries = (interned: Interned): ForgeryLister => {
  const { instance, envelopes } = interned;
  const random = new Random(1, 0);
  const drawn = new Map<MessageType, readonly number[]>();
  /** Equal lists must be one object, by which menus recognise them. */
  const lists = new Map<string, readonly Forgery[]>();

  const draw = (node: number, tag: number, { shape }: MessageType): readonly number[] => {
    const intern = () =>
      envelopes.intern(node, node, tag, randomValueOf(shape, instance.setting.everyone, random));
    const all = range(DRAWS).flatMap(() => unlessThrows(OutsideSchema, intern) ?? []);
    return distinctBy(all, (envelope) => envelope);
  };
  const forgeryOf = (envelope: number): Forgery => {
    const tag = envelopes.tag(envelope);
    const payload = envelopes.payload(envelope) as object;
    return { tag, payload, slot: `${tag} ${envelopes.type(envelope).slot.of(payload)}` };
  };

  return (traitors, collected, _, node, onlyTag) => {
    const keys = new Set(collected.map(instance.signatures.keyOf));
    const offered = node.receives.flatMap((type, tag) =>
      onlyTag !== undefined && onlyTag !== tag
        ? []
        : drawn
            .getOrInsertComputed(type, () => draw(node.index, tag, type))
            .filter((envelope) => canForge(interned, traitors, envelope, (key) => keys.has(key)))
            .slice(0, MAX_OFFERED)
            .toSorted(envelopes.compare),
    );
    return lists.getOrInsertComputed(offered.join(), () => offered.map(forgeryOf));
  };
};
