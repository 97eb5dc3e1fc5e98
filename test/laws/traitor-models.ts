/**
 * Random models whose nodes are sensitive to repeated and reordered messages: they count them, keep
 * the first or the last, and forward them.
 */
import {
  always,
  alwaysPossible,
  alwaysStep,
  atQuiescence,
  type Context,
  eventually,
  eventuallyAlways,
  infinitelyOften,
  leadsTo,
  type Model,
  noDeadlock,
  type Property,
  Schema as S,
  type Send,
  sometimes,
} from "../../models/language/protocol.ts";
import type { Prng } from "../fuzz/prng.ts";
import type { InboxOrder } from "../naive/system.ts";
import {
  change,
  type Everything,
  type Local,
  modelOfToy,
  send,
  type ToyRole,
  type ToyRule,
  type Value,
} from "../naive/toy.ts";

const OF_STATES = {
  always,
  sometimes,
  atQuiescence,
  noDeadlock,
  alwaysPossible,
  eventually,
  infinitelyOften,
  eventuallyAlways,
};
type Kind = keyof typeof OF_STATES | "alwaysStep" | "leadsTo";

/** The naive adversary knows no fairness, so it judges the other kinds only in rounds. */
const SAFETY: readonly Kind[] = [
  "always",
  "alwaysStep",
  "sometimes",
  "atQuiescence",
  "noDeadlock",
  "alwaysPossible",
];
export const KINDS: readonly Kind[] = [
  ...SAFETY,
  "eventually",
  "leadsTo",
  "infinitelyOften",
  "eventuallyAlways",
];

const TAGS = ["Say", "Ask"] as const;
const VALUES: readonly Value[] = ["a", "b"];
const MAX_COUNT = 3;

/** Only `Ask` has the field `isUrgent`. */
interface Content {
  readonly tag: (typeof TAGS)[number];
  readonly value: Value;
  readonly isUrgent: boolean;
}

interface Handler {
  /** The rule declines a message that differs in one of these. */
  readonly guard: { from?: string; round?: number; value?: Value; isUrgent?: boolean };
  readonly writes: readonly ("count" | "first" | "last")[];
  /** A message is forwarded always, or only while it changes the node's state. */
  readonly forwards?: { readonly to: string; readonly isAlways: boolean };
}

interface RoleSpec {
  readonly name: string;
  readonly size: number;
  readonly handlers: Readonly<Record<Content["tag"], Handler | null>>;
  /** The round in which each arrives. Without rounds, all are sent at the start. */
  readonly sends: readonly (Content & { readonly to: string; readonly round: number })[];
  /** Whether the rule `Round` counts turns, and so keeps the run going. */
  readonly countsTurns: boolean;
}

/** True if some loyal node of the role, or every one, has this value in the field. */
interface Atom {
  readonly role: string;
  readonly isEvery: boolean;
  readonly field: keyof Local;
  readonly value: number | Value | null;
}

interface PropertySpec {
  readonly kind: Kind;
  readonly atoms: readonly [Atom, Atom];
  readonly isNegated: boolean;
}

export interface TraitorSpec {
  readonly inRounds: boolean;
  readonly inboxOrder: InboxOrder | null;
  readonly lastRound: number;
  readonly roles: readonly RoleSpec[];
  readonly traitors: number | Readonly<Record<string, number>>;
  readonly properties: readonly PropertySpec[];
}

/** An order of declarations, which the rules and properties of a model never read. */
export interface Layout {
  /** A permutation of the indices of the roles. */
  readonly roles: readonly number[];
  readonly reverses: readonly ("tags" | "fields" | "literals")[];
}

const NAMES = ["north", "east", "south"];

const randomRole = (
  prng: Prng,
  names: readonly string[],
  at: number,
  spec: Pick<TraitorSpec, "inRounds" | "lastRound">,
): RoleSpec => {
  const { inRounds, lastRound } = spec;
  const others = names.filter((_, other) => other !== at);
  const next = names[(at + 1) % names.length]!;
  const fields = prng.pick<Handler["writes"]>([
    ["count"],
    ["first"],
    ["last"],
    ["count", "first"],
    ["count", "last"],
    ["first", "last"],
  ]);
  const handler = (): Handler => ({
    guard: {
      ...(prng.chance(0.5) && { from: prng.chance(0.7) ? names.at(at - 1)! : prng.pick(names) }),
      ...(inRounds && prng.chance(0.4) && { round: prng.below(lastRound + 1) }),
      ...(prng.chance(0.25) && { value: prng.pick(VALUES) }),
      ...(prng.chance(0.15) && { isUrgent: prng.chance(0.5) }),
    },
    writes: fields.filter(() => prng.chance(0.75)),
    ...(prng.chance(0.3) && { forwards: { to: next, isAlways: inRounds && prng.chance(0.5) } }),
  });
  return {
    name: names[at]!,
    size: 1,
    handlers: { Say: handler(), Ask: prng.chance(0.4) ? handler() : null },
    sends: Array.from({ length: prng.below(3) }, () => ({
      to: prng.chance(0.6) ? next : prng.pick(others),
      round: prng.below(lastRound + 1),
      tag: prng.pick(["Say", "Say", "Ask"] as const),
      value: prng.pick(VALUES),
      isUrgent: prng.chance(0.5),
    })),
    countsTurns: inRounds && prng.chance(0.5),
  };
};

const randomAtom = (prng: Prng, roles: readonly RoleSpec[]): Atom => {
  const { name, handlers, countsTurns } = prng.pick(roles);
  const written = Object.values(handlers).flatMap((handler) => handler?.writes ?? []);
  const used = [...written, ...(countsTurns ? (["turns"] as const) : [])];
  const field = used.length === 0 ? "count" : prng.pick(used);
  const values = {
    count: [0, 1, 2, 3, 3],
    turns: [0, 1, 2],
    first: [null, ...VALUES],
    last: [null, ...VALUES],
  };
  return {
    role: name,
    isEvery: prng.chance(0.3),
    field,
    value: prng.pick<Atom["value"]>(values[field]),
  };
};

const randomAtoms = (prng: Prng, roles: readonly RoleSpec[]): PropertySpec["atoms"] => {
  const atom = randomAtom(prng, roles);
  return [atom, prng.chance(0.3) ? atom : randomAtom(prng, roles)];
};

/**
 * Makes all other roles send to the last one in the same round, and lets it keep the first and the
 * last value. Chance alone seldom makes a property depend on the order of senders.
 */
const funnelled = (prng: Prng, roles: readonly RoleSpec[], round: number): RoleSpec[] => {
  const collector = roles.at(-1)!;
  const Say = { guard: { round }, writes: ["first", "last"] } as const;
  const senders = roles.slice(0, -1).map((role): RoleSpec => {
    const content = { tag: "Say", value: prng.pick(VALUES), isUrgent: false } as const;
    const sends = [{ ...content, to: collector.name, round }, ...role.sends.slice(1)];
    return { ...role, handlers: { ...role.handlers, Ask: null }, sends };
  });
  return [...senders, { ...collector, handlers: { Say, Ask: null } }];
};

export const randomTraitors = (prng: Prng, inRounds: boolean): TraitorSpec => {
  const names = NAMES.slice(0, prng.pick([2, 3, 3]));
  const lastRound = inRounds ? prng.pick([0, 1, 1, 2]) : 0;
  // A check needs two loyal nodes.
  const doubled = names.length === 2 || prng.chance(0.25) ? prng.pick(names) : null;
  const drawn = names.map((name, at) => ({
    ...randomRole(prng, names, at, { inRounds, lastRound }),
    size: name === doubled ? 2 : 1,
  }));
  const isFunnel = inRounds && prng.chance(0.35);
  const roles = isFunnel ? funnelled(prng, drawn, prng.below(lastRound + 1)) : drawn;
  const observed = isFunnel ? roles.slice(-1) : roles;
  const pair =
    doubled !== null && names.length === 3 ? [{ north: 1, south: 1 }, { [doubled]: 2 }] : [];
  const kinds = [...(inRounds ? KINDS : SAFETY), ...Array<Kind>(5).fill("always")];
  return {
    inRounds,
    inboxOrder: inRounds ? prng.pick([null, null, "fixed", "any", "any"] as const) : null,
    lastRound,
    roles,
    traitors: prng.pick<TraitorSpec["traitors"]>([
      1,
      ...names.map((name) => ({ [name]: 1 })),
      ...pair,
    ]),
    properties: kinds.map((kind) => ({
      kind,
      atoms: randomAtoms(prng, observed),
      isNegated: kind === "always" || (kind !== "sometimes" && prng.chance(0.7)),
    })),
  };
};

export const randomLayout = (prng: Prng, { roles }: TraitorSpec): Layout => {
  const order: number[] = [];
  for (const at of roles.keys()) order.splice(prng.below(at + 1), 0, at);
  const reverses = (["tags", "fields", "literals"] as const).filter(() => prng.chance(0.6));
  return { roles: order, reverses };
};

const sending = (to: string, { tag, value, isUrgent }: Content, { nodes }: Context): Send =>
  send(nodes[to], tag, tag === "Ask" ? { value, isUrgent } : { value });

const ruleOf =
  (tag: Content["tag"], handler: Handler | null): ToyRule =>
  (local, { from, round, value, isUrgent: urgency }, context) => {
    if (handler === null) return null;
    const { guard, writes, forwards } = handler;
    const isUrgent = urgency === true;
    if (guard.from !== undefined && !context.nodes[guard.from]!.includes(from)) return null;
    if ((guard.round ?? round) !== round || (guard.value ?? value) !== value) return null;
    if (tag === "Ask" && (guard.isUrgent ?? isUrgent) !== isUrgent) return null;

    const count = writes.includes("count") ? Math.min(local.count + 1, MAX_COUNT) : local.count;
    const first = writes.includes("first") ? (local.first ?? value) : local.first;
    const last = writes.includes("last") ? value : local.last;
    const isProgress = count !== local.count || first !== local.first;
    const sends =
      forwards && (forwards.isAlways || isProgress)
        ? [sending(forwards.to, { tag, value, isUrgent }, context)]
        : [];
    return change(local, { count, first, last }, ...sends);
  };

const roleOf = (
  role: RoleSpec,
  { inRounds, lastRound }: TraitorSpec,
  { reverses }: Layout,
): ToyRole => {
  const laidOut = <T>(what: Layout["reverses"][number], items: readonly T[]) =>
    reverses.includes(what) ? items.toReversed() : items;
  const value = ["value", S.Literal(...(laidOut("literals", VALUES) as [Value, Value]))] as const;
  const fields = {
    Say: [value],
    Ask: laidOut("fields", [value, ["isUrgent", S.Boolean] as const]),
  };
  const arriving = (round: number, context: Context) =>
    role.sends
      .filter((sent) => !inRounds || sent.round === round)
      .map((sent) => sending(sent.to, sent, context));

  const Round: ToyRule = (local, { round }, context) => {
    const sends = arriving(round + 1, context);
    if (role.countsTurns && round <= lastRound)
      return change(local, { turns: round + 1 }, ...sends);
    return sends.length > 0 ? change(local, {}, ...sends) : null;
  };
  return {
    size: role.size,
    receives: Object.fromEntries(
      laidOut("tags", TAGS).map((tag) => [
        tag,
        Object.fromEntries<S.Struct.Fields[string]>(fields[tag]),
      ]),
    ),
    sends: (context) => arriving(0, context),
    rules: {
      ...Object.fromEntries(TAGS.map((tag) => [tag, ruleOf(tag, role.handlers[tag])])),
      Round,
    },
  };
};

type World = Readonly<Record<string, readonly Local[]>>;

const isTrue = ({ role, isEvery, field, value }: Atom, world: World): boolean =>
  world[role]![isEvery ? "every" : "some"]((local) => local[field] === value);

const propertyOf = (
  { kind, atoms: [one, other], isNegated }: PropertySpec,
  seen: Everything,
): Property => {
  if (kind === "alwaysStep")
    return alwaysStep(seen, (before, after) => !(isTrue(one, before) && isTrue(other, after)));
  if (kind === "leadsTo")
    return leadsTo(
      seen,
      (world) => isTrue(one, world),
      (world) => isTrue(other, world) !== isNegated,
    );
  return OF_STATES[kind](
    seen,
    (world) => (isTrue(one, world) && isTrue(other, world)) !== isNegated,
  );
};

/** A property is named by its kind and its index, as in `always-3`. */
export const traitorModelOf = (
  spec: TraitorSpec,
  layout: Layout = { roles: [...spec.roles.keys()], reverses: [] },
): Model => {
  const { inRounds, inboxOrder, lastRound, traitors } = spec;
  const roles = layout.roles.map((at) => spec.roles[at]!);
  return modelOfToy(
    {
      roles: Object.fromEntries(roles.map((role) => [role.name, roleOf(role, spec, layout)])),
      traitors,
      lastRound,
      properties: (seen) =>
        Object.fromEntries(
          spec.properties.map((property, at) => [
            `${property.kind}-${at}`,
            propertyOf(property, seen),
          ]),
        ),
      scenario: inboxOrder === null ? {} : { inboxOrder },
    },
    inRounds,
  );
};
