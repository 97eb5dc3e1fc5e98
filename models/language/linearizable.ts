/**
 * Linearizability as a model property: each client call appears to take effect atomically between
 * its invocation and its response, in an order that is consistent with all responses.
 *
 * The history variable stores no past events, only the configurations that are possible now: a
 * state of the shared object, with the responses of those pending calls that have been linearized.
 */
import { Schema as S } from "@effect/schema";
import { equal, put } from "./collections.ts";
import type { SharedObject } from "./objects.ts";
import type { Property } from "./protocol-rules.ts";
import { NodeId, type Observed } from "./protocol-values.ts";

/** A pending call: its invocation or, once it has been linearized, its future response. */
type Pending<Call, Answer> = { readonly call: Call } | { readonly answer: Answer };

export interface Configuration<State, Call, Answer> {
  readonly state: State;
  readonly open: ReadonlyMap<NodeId, Pending<Call, Answer>>;
  /** A multiset of calls that clients have abandoned. Each may still take effect, or never. */
  readonly late: ReadonlySet<{ readonly call: Call; readonly times: number }>;
}

interface Calls<State, Call, Answer> {
  /** All configurations (object state and pending calls) consistent with the responses so far. */
  readonly possible: ReadonlySet<Configuration<State, Call, Answer>>;
  /** The first non-linearizable response, and the responses that would have been valid instead. */
  readonly unexplained: {
    readonly client: NodeId;
    readonly answer: Answer;
    readonly expected: ReadonlySet<Answer>;
  } | null;
}

/**
 * A linearizability check: its history variable, the functions that update it, and the property.
 */
export interface Linearizable<State, Call, Answer> {
  /**
   * The schema of the history variable. To record more, spread its `fields` into another struct.
   */
  readonly history: S.Struct<{
    [F in keyof Calls<State, Call, Answer>]: S.Schema<Calls<State, Call, Answer>[F]>;
  }>;
  readonly initial: Calls<State, Call, Answer>;
  /** Records a client's invocation. If that client has a pending call, it is abandoned. */
  readonly called: <H extends Calls<State, Call, Answer>>(
    history: H,
    client: NodeId,
    call: Call,
  ) => H;
  /** Records the response to a client's pending call. */
  readonly answered: <H extends Calls<State, Call, Answer>>(
    history: H,
    client: NodeId,
    answer: Answer,
  ) => H;
  /** The linearizability invariant, violated by the first response that no linearization allows. */
  readonly property: Property;
}

/**
 * Whether two configurations are equal. Assumes that the same clients have pending calls in both.
 */
const isSame = <C extends Configuration<unknown, unknown, unknown>>(one: C, other: C): boolean =>
  equal(one.state, other.state) &&
  [...one.open].every(([client, open]) => equal(open, other.open.get(client))) &&
  equal(one.late, other.late);

/** Adds one occurrence of a call to the multiset of abandoned calls, or removes one. */
const count = <Call>(
  late: Configuration<unknown, Call, unknown>["late"],
  call: Call,
  change: 1 | -1,
): Configuration<unknown, Call, unknown>["late"] => {
  const times = change + ([...late].find((one) => equal(one.call, call))?.times ?? 0);
  const others = [...late].filter((one) => !equal(one.call, call));
  return new Set(times === 0 ? others : [...others, { call, times }]);
};

/** The configurations that result from linearizing one pending or abandoned call. */
const successors = <State, Call, Answer>(
  { apply }: SharedObject<State, Call, Answer>,
  one: Configuration<State, Call, Answer>,
): readonly Configuration<State, Call, Answer>[] => {
  const answered = [...one.open].flatMap(([client, open]) => {
    const effect = "call" in open ? apply(one.state, open.call) : null;
    if (effect === null) return [];
    const { state, answer } = effect;
    return [{ ...one, state, open: put(one.open, client, { answer }) }];
  });
  const abandoned = [...one.late].flatMap(({ call }) => {
    const effect = apply(one.state, call);
    return effect === null
      ? []
      : [{ ...one, state: effect.state, late: count(one.late, call, -1) }];
  });
  return [...answered, ...abandoned];
};

/** The closure of a set of configurations under linearizing pending and abandoned calls. */
const closure = <State, Call, Answer>(
  object: SharedObject<State, Call, Answer>,
  configurations: readonly Configuration<State, Call, Answer>[],
): ReadonlySet<Configuration<State, Call, Answer>> => {
  const found: Configuration<State, Call, Answer>[] = [];
  const visit = (one: Configuration<State, Call, Answer>): void => {
    if (found.some((known) => isSame(known, one))) return;
    found.push(one);
    successors(object, one).forEach(visit);
  };
  configurations.forEach(visit);
  return new Set(found);
};

const without = <T>(map: ReadonlyMap<NodeId, T>, key: NodeId): ReadonlyMap<NodeId, T> =>
  new Map([...map].filter(([other]) => other !== key));

/**
 * Builds a linearizability check for a shared object such as `register(0)`: a history variable that
 * tracks invocations and responses, and the invariant that they have a linearization.
 *
 * @param schemas the schemas of the object's state, calls and responses.
 */
export const linearizable = <State, Call, Answer extends Observed, A, B, C>(
  object: NoInfer<SharedObject<State, Call, Answer>>,
  schemas: {
    readonly state: S.Schema<State, A>;
    readonly call: S.Schema<Call, B>;
    readonly answer: S.Schema<Answer, C>;
  },
): Linearizable<State, Call, Answer> => {
  const { state, call, answer } = schemas;
  const Pending = S.Union(S.Struct({ call }), S.Struct({ answer }));
  const Configuration = S.Struct({
    state,
    open: S.ReadonlyMap({ key: NodeId, value: Pending }),
    late: S.ReadonlySet(S.Struct({ call, times: S.Int })),
  });
  const Unexplained = S.Struct({ client: NodeId, answer, expected: S.ReadonlySet(answer) });
  return {
    history: S.Struct({
      possible: S.typeSchema(S.ReadonlySet(Configuration)).annotations({
        documentation: "the object states and pending calls consistent with all responses",
      }),
      unexplained: S.typeSchema(S.NullOr(Unexplained)).annotations({
        documentation: "the first non-linearizable response, or `null`",
      }),
    }),
    initial: {
      possible: new Set([{ state: object.initial, open: new Map(), late: new Set() }]),
      unexplained: null,
    },
    called: (history, client, call) => {
      const possible = [...history.possible].map(({ state, open, late }) => {
        const before = open.get(client);
        const isLate = before !== undefined && "call" in before && !object.isRead?.(before.call);
        return {
          state,
          open: put(open, client, { call }),
          late: isLate ? count(late, before.call, 1) : late,
        };
      });
      return { ...history, possible: closure(object, possible) };
    },
    answered: (history, client, answer) => {
      const done = [...history.possible].flatMap((one) => {
        const own = one.open.get(client);
        return own !== undefined && "answer" in own ? [{ one, answer: own.answer }] : [];
      });
      const possible = done
        .filter((own) => equal(own.answer, answer))
        .map(({ one }) => ({ ...one, open: without(one.open, client) }));
      if (possible.length > 0 || history.unexplained !== null)
        return { ...history, possible: new Set(possible) };
      const expected = new Set(done.map((own) => own.answer));
      return { ...history, possible: new Set(), unexplained: { client, answer, expected } };
    },
    property: {
      kind: "always",
      observation: { history: ({ unexplained }: Calls<State, Call, Answer>) => unexplained },
      holds: ({ history }: { readonly history: unknown }) => history === null,
    },
  };
};

/** The state, call and response schemas of a register, given the schema of its values. */
export const registerOf = <Value, I>(value: S.Schema<Value, I>) => ({
  state: value,
  call: S.Union(
    S.Struct({ do: S.Literal("read") }),
    S.Struct({ do: S.Literal("write"), value }),
    S.Struct({ do: S.Literal("compare-and-set"), from: value, to: value }),
  ),
  answer: S.Union(value, S.Boolean, S.Null),
});
