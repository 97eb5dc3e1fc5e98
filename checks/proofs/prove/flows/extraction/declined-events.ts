/**
 * Remembers why rules decline events. Most messages are for another round, which a rule sees from
 * one field of the state. Rules are pure, so it then declines the message in every location that
 * has the same value in that field, and need not run there.
 */
import { cached } from "../../../../base/collections.ts";
import { FieldReads } from "../../../../model/functions/field-reads.ts";
import { isPlainObject } from "../../../../model/schema/shape.ts";
import type { FlowEvent, FlowLocation } from "../automaton.ts";
import { contentKey } from "./alphabet.ts";

/** The fields that a rule has read, and their values in the locations where it then declined. */
interface Declines {
  readonly fields: readonly string[];
  readonly values: Set<string>;
}

export class DeclinedEvents {
  readonly #declines = new Map<FlowEvent, Map<string, Declines>>();

  /**
   * Returns the result of `findSteps`, which is not called if it is known to be empty.
   * @param findSteps must read the node's state only through `watch`.
   */
  unlessKnown<Step>(
    location: FlowLocation,
    event: FlowEvent,
    findSteps: (watch: (state: object) => object) => readonly Step[],
  ): readonly Step[] {
    if (!isPlainObject(location.state)) return findSteps((state) => state);
    const texts = this.#fieldTextsOf(location);
    const textOf = (fields: readonly string[]) => fields.map((field) => texts.get(field)).join();
    const known = this.#declines.getOrInsertComputed(event, () => new Map());
    for (const { fields, values } of known.values()) if (values.has(textOf(fields))) return [];

    const reads = new FieldReads();
    const steps = findSteps((state) => reads.watch(state));
    if (steps.length > 0 || reads.isWhole) return steps;

    const fields = reads.names;
    known
      .getOrInsertComputed(fields.join(), () => ({
        fields,
        values: new Set<string>(),
      }))
      .values.add(textOf(fields));
    return steps;
  }

  readonly #fieldTextsOf = cached(
    ({ state, ownVotes }: FlowLocation) =>
      new Map<string, string>([
        ...Object.entries(state).map(([field, value]) => [field, contentKey(value)] as const),
        ...[...ownVotes].map(
          ([{ field }, own]) => [field, contentKey(own.map(({ contents }) => contents))] as const,
        ),
      ]),
  );
}
