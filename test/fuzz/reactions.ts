/** Executes the rules of a random model: next phase, field updates and sent messages. */
import {
  add,
  become,
  NodeId,
  put,
  type Context,
  type Outcome,
  Schema as S,
  type Send,
} from "../../models/language/protocol.ts";
import { phaseName } from "./names.ts";
import type { Memory, Reaction, Recipe, RoleRecipe, SendRecipe } from "./recipe.ts";

export const Vote = S.Struct({ by: NodeId, first: S.Boolean });

/** All possible state fields of a random model's node; each role uses a subset. */
export interface Local {
  readonly phase: string;
  readonly count?: number;
  readonly saved?: number;
  readonly seen?: ReadonlySet<NodeId>;
  readonly last?: NodeId | null;
  readonly log?: readonly number[];
  readonly votes?: ReadonlySet<typeof Vote.Type>;
  readonly left?: number;
  readonly leases?: ReadonlyMap<NodeId, { readonly left: number } | null>;
}
interface Heard {
  readonly from?: NodeId;
  readonly value?: unknown;
}
export type Surroundings = Context<
  string,
  { readonly top: number; readonly unit?: number; readonly span?: number }
>;

export const react = (
  recipe: Recipe,
  reaction: Reaction,
  state: Local,
  event: Heard,
  context: Surroundings,
): Outcome<object> | null => {
  if (!isOpen(reaction.guard, state, event, context)) return null;
  const paid = reaction.guard === "count" && state.count ? { count: state.count - 1 } : {};
  const moved = { ...state, ...paid, phase: phaseName(reaction.phase) };
  const changes = Object.entries(reaction.effects).map(([name, effect]) => [
    name,
    (effect === "grow" ? grown(moved, event, context) : shrunk(moved))[name as Memory],
  ]);
  const next: object = { ...moved, ...Object.fromEntries(changes) };
  return become(next, ...sendsOf(recipe, reaction.sends, event, context));
};

const whoIn = (event: Heard, { self }: Surroundings): NodeId => event.from ?? self;

const isOpen = (
  guard: Reaction["guard"],
  { count = 0, seen = new Set(), left = 0, leases }: Local,
  event: Heard,
  context: Surroundings,
): boolean => {
  const who = whoIn(event, context);
  if (guard === "quorum") {
    const [first = []] = Object.values(context.nodes);
    return context.quorum(new Set([...seen, who].filter((node) => first.includes(node))), first);
  }
  return {
    none: true,
    count: count > 0,
    fresh: !seen.has(who),
    value: Boolean(event.value) && event.value !== context.self,
    expired: left === 0,
    running: left > 0,
    late: left === context.parameters.unit,
    leased: (leases?.get(who)?.left ?? 0) > 0,
  }[guard];
};

const grown = (state: Local, event: Heard, context: Surroundings) => {
  const { count = 0, seen = new Set(), log = [], votes = new Set() } = state;
  const who = whoIn(event, context);
  const { unit = 0, span = 0 } = context.parameters;
  return {
    left: span,
    leases: put(state.leases ?? new Map(), who, { left: span - unit }),
    count: Math.min(count + 1, context.parameters.top),
    saved: count,
    seen: add(seen, who),
    last: who,
    log: log.length < 2 ? [...log, Number(Boolean(event.value))] : log,
    votes: add(votes, { by: who, first: event.value === context.self }),
  };
};

const shrunk = ({ count = 0, saved = 0, seen = new Set(), log = [], leases }: Local) => ({
  left: 0,
  leases: new Map([...(leases ?? [])].map(([node]) => [node, null])),
  count: Math.max(count - 1, 0),
  saved: Math.max(saved - 1, 0),
  seen: new Set([...seen].toSorted().slice(1)),
  last: null,
  log: log.slice(1),
  votes: new Set(),
});

/**
 * Builds the messages that a step sends, only to receivers whose role accepts their type.
 * Exception: a sender whose role never sends must be Byzantine, and gets the reply regardless,
 * unless no role receives its type: that makes a model invalid.
 */
export const sendsOf = (
  recipe: Recipe,
  sends: readonly SendRecipe[],
  event: Heard,
  context: Surroundings,
): readonly Send[] =>
  sends.map(({ tag, to, value }) => ({
    to: receiversOf(to, event, context).filter((node) => {
      const [role] = Object.entries(context.nodes).find(([, ids]) => ids.includes(node))!;
      const known = recipe.roles.find(({ name }) => name === role);
      const isToLiar = node === event.from && known !== undefined && !speaks(recipe, known);
      return (isToLiar ? recipe.roles : [known]).some((receiver) =>
        receiver?.receives.includes(tag),
      );
    }),
    tag,
    payload:
      recipe.fields[tag] === "none" ? {} : { value: valueOf(recipe, tag, value, event, context) },
  }));

/** Whether a loyal node of a role can be the `from` of an event. */
const speaks = ({ joint, faults }: Recipe, { rules, initial }: RoleRecipe): boolean =>
  joint.length > 0 ||
  "disconnect" in faults ||
  [...Object.values(rules).flat(), ...initial].some((it) => (it?.sends.length ?? 0) > 0);

const receiversOf = (to: string, event: Heard, context: Surroundings): readonly NodeId[] => {
  const sender = whoIn(event, context);
  const known = new Map<string, readonly NodeId[]>([
    ["self", [context.self]],
    ["sender", [sender]],
    ["twice", [sender, sender]],
    ["peers", context.peers],
    ["everyone", context.everyone],
  ]);
  return known.get(to) ?? context.nodes[to] ?? [];
};

const valueOf = (
  { fields, top }: Recipe,
  tag: string,
  value: SendRecipe["value"],
  event: Heard,
  { everyone }: Surroundings,
): unknown => {
  const domain = {
    none: [],
    int: [0, 1],
    bounded: Array.from({ length: top + 1 }, (_, number) => number),
    node: everyone,
    flag: [false, true],
    word: ["one", "two"],
    maybe: [null, 1, 2],
  }[fields[tag]!] as readonly unknown[];
  if (value === "copy" && domain.includes(event.value)) return event.value;
  return domain[(value === "copy" ? 0 : value) % domain.length];
};
