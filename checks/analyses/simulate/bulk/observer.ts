/**
 * Tells cheaply whether a step has changed what an observation sees. The observed value of a node is
 * memoised by local state, and passes to the next state if no field that it has read differs there.
 */
import type { Observation } from "../../../../models/language/protocol.ts";
import { getOrCreate } from "../../../base/collections.ts";
import { ListInterner } from "../../../base/memory/list-interner.ts";
import type { Fields } from "../../../base/values.ts";
import { textOf } from "../../../model/observed.ts";
import { observedValues } from "../../../model/properties/evaluate.ts";
import type { InternedState } from "./local-states.ts";
import type { FastInterpreter, BulkState } from "./machine.ts";

/** What an observation sees in a global state. Equal numbers stand for equal values. */
export interface Sight {
  readonly id: number;
  /** The value of each node, and then of the history variable; `UNSEEN` if it is not observed. */
  readonly values: readonly number[];
}

interface View {
  readonly value: number;
  /** The fields of the state that the observation has read; null if it may depend on all. */
  readonly reads: readonly string[] | null;
}

const UNSEEN = -1;

export class SightTracker {
  /** Whether the observation has read `inboxEmpty`. */
  hasSeenInbox = false;
  readonly #machine: FastInterpreter;
  readonly #observation: Observation;
  /** The name under which the observation reads each node and the history variable, if it does. */
  readonly #names: readonly (string | null)[];
  /** The memo, by node, standing (see `#standingOf`) and id of the local state. */
  readonly #views: readonly (readonly Map<number, View>[])[];
  readonly #values = new Map<string, number>();
  readonly #sights = new ListInterner();

  constructor(machine: FastInterpreter, observation: Observation) {
    const names = [...machine.instance.nodes.map(({ role }) => role), "history"];
    this.#machine = machine;
    this.#observation = observation;
    this.#names = names.map((name) => (observation[name] === undefined ? null : name));
    this.#views = names.map(() => Array.from({ length: 4 }, () => new Map()));
  }

  /** Returns `before` itself if nothing observed has changed. @throws InvalidModel */
  sightOf(position: BulkState, before: Sight | undefined): Sight {
    let values: number[] | null = null;
    for (let at = 0; at < this.#names.length; at++) {
      const isSeen = this.#names[at] !== null && !position.world.traitors.includes(at);
      const value = isSeen ? this.#valueOf(position, at) : UNSEEN;
      if (value !== before?.values[at]) (values ??= [...(before?.values ?? [])])[at] = value;
    }
    return values === null ? before! : { id: this.#sights.intern(values), values };
  }

  #valueOf(position: BulkState, at: number): number {
    const local = position.locals[at] ?? position.history!;
    const memo = this.#views[at]![this.#standingOf(position, at)]!;
    const known = memo.get(local.id);
    if (known !== undefined) return known.value;

    const { origin } = local;
    const inherited = origin && memo.get(origin.id);
    if (inherited && agreeOn(inherited.reads, origin, local)) {
      memo.set(local.id, inherited);
      return inherited.value;
    }

    const { view, looksAtInbox } = this.#observe(position, at, local);
    if (looksAtInbox) this.hasSeenInbox = true;
    else memo.set(local.id, view);
    return view.value;
  }

  /** Encodes whether a node is up, and whether the network has stabilised. */
  #standingOf({ world }: BulkState, at: number): number {
    const { ofStabilising } = this.#machine.instance.budgets;
    return Number(world.up[at] ?? true) + (ofStabilising < 0 ? 0 : 2 * world.left[ofStabilising]!);
  }

  #observe({ world }: BulkState, at: number, local: InternedState) {
    const { watched, reads } = watchFields(local.value);
    const name = this.#names[at]!;
    const snapshot = this.#machine.interpreter.snapshot(
      at < world.states.length
        ? { ...world, states: world.states.with(at, watched) }
        : { ...world, history: watched },
    );
    const { value, looksAtInbox } = observedValues(
      { ...snapshot, isLoyal: (node) => node === at },
      { [name]: this.#observation[name]! },
    )[0]!;
    const number = getOrCreate(this.#values, textOf(value), () => this.#values.size);
    return { view: { value: number, reads: reads() }, looksAtInbox };
  }
}

/** Whether two states have the same values in some fields. Interned fields compare by identity. */
const agreeOn = (fields: View["reads"], one: InternedState, other: InternedState): boolean =>
  fields?.every((name) => (one.value as Fields)[name] === (other.value as Fields)[name]) ?? false;

/** Wraps a state, to learn which of its fields are read. */
const watchFields = (value: object) => {
  const names: string[] = [];
  let readsAll = false;
  const watched = new Proxy(value, {
    get(state, name) {
      names.push(String(name));
      return Reflect.get(state, name) as unknown;
    },
    has(state, name) {
      readsAll = true;
      return Reflect.has(state, name);
    },
    ownKeys(state) {
      readsAll = true;
      return Reflect.ownKeys(state);
    },
    getOwnPropertyDescriptor(state, name) {
      readsAll = true;
      return Reflect.getOwnPropertyDescriptor(state, name);
    },
  });
  return { watched, reads: (): View["reads"] => (readsAll ? null : names) };
};
