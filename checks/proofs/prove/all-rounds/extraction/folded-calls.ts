/**
 * Calls a model's functions on opaque rounds, along every path. A result is reused in all locations
 * that agree on the fields which the function has read. JavaScript repeats each path (`native-calls.ts`).
 */
import { cached } from "../../../../base/collections.ts";
import { catchError } from "../../../../base/errors.ts";
import { type Linear, variablesOf } from "../../../../base/linear.ts";
import type { Fields } from "../../../../base/values.ts";
import { callModel } from "../../../../model/apply.ts";
import { withDurable } from "../../../../model/faults/restarts.ts";
import { runObservationWithKey } from "../../../../model/observed.ts";
import { structFields } from "../../../../model/schema/shape.ts";
import type { FlowEvent, Party } from "../../flows/automaton.ts";
import { type Cast, Casts } from "../../flows/extraction/cast.ts";
import { SymbolicChoice } from "../../flows/extraction/path-oracle.ts";
import {
  handlerOf,
  interpretOrRefuse,
  type RuleEvent,
} from "../../flows/extraction/step-finder.ts";
import { type ModelPart, OutsideFragment } from "../../fragment.ts";
import { executeSymbolically } from "../../symbolic/evaluator.ts";
import { requireFields } from "../../symbolic/natives.ts";
import { giveUp, UnsupportedOperation } from "../../../../model/functions/syntax/unsupported.ts";
import { LazyField } from "../../symbolic/opaque.ts";
import type { FoldedLocation, FoldedModel, FoldedStep } from "../folded-automaton.ts";
import { mapFeasiblePaths, ROUND_BOUND, RoundPath } from "../rounds/round-path.ts";
import { FoldedOracle } from "./folded-oracle.ts";
import { foldOutcome } from "./folded-outcomes.ts";
import { EarlierVotes, FoldedVotes } from "./folded-votes.ts";
import { type InterpretedCall, NativeCalls } from "./native-calls.ts";

const START: FlowEvent = { kind: "start", index: 0 };

/** A rule's comparison of a round with a constant, such as `round < 8`, and the report of it. */
export interface CountedRounds {
  readonly refusal: OutsideFragment;
  readonly constant: number;
}

interface Memo {
  readonly fields: readonly string[];
  readonly results: Map<string, unknown>;
}

/** A call on a path. All paths that agree up to its return share `shared`. */
interface PathCall extends InterpretedCall {
  readonly shared: { isCompared: boolean };
}

const INBOX_EMPTY = new LazyField(() => giveUp("it reads inboxEmpty"));
const TIMELY = new LazyField(() => giveUp("it reads timely"));

export class FoldedCalls {
  /** The first comparison such as `round < 8`. It is the likely cause if the induction fails. */
  countedRounds: CountedRounds | null = null;
  readonly native: NativeCalls;
  readonly #model: FoldedModel;
  readonly #casts: Casts;
  readonly #memos = new Map<object, Map<string, Memo>>();
  readonly #calls = new WeakMap<FoldedOracle, PathCall[]>();

  constructor(model: FoldedModel) {
    this.#model = model;
    this.native = new NativeCalls(model);
    this.#casts = new Casts(model.family, model.parties);
  }

  /** @throws OutsideFragment */
  startsOf(party: Party): readonly FoldedStep[] {
    const part = this.#initialOf(party);
    return this.#follow(part, party, START, (oracle) =>
      foldOutcome(
        { model: this.#model, part, oracle, event: START, payload: {}, given: {} },
        this.#chooseStart(party, oracle),
      ),
    );
  }

  /** @throws OutsideFragment */
  stepsFrom(from: FoldedLocation, event: RuleEvent): readonly FoldedStep[] {
    return this.#memoise(event, from, (lazyState) => {
      const model = this.#model;
      const { party } = from;
      const part = handlerOf(event);
      const payload = model.variables.unfold(
        (event.kind === "input" ? event.input : event.message).payload as Fields,
        "event",
      );
      return this.#follow(part, party, event, (oracle) => {
        const given = lazyState();
        const state =
          event.kind === "input" && event.input.kind === "restart"
            ? withDurable(
                this.#chooseStart(party, oracle)["state"] as Fields,
                given,
                party.node.durable,
              )
            : { ...given };
        let outcome = this.#execute(part, oracle, [state, opaqueEventOf(event, payload, oracle)]);
        while (outcome instanceof SymbolicChoice)
          outcome = oracle.rounds.chooser.choose([
            null,
            ...outcome.outcomes.map(([, inner]) => inner),
          ]);
        return outcome === null
          ? []
          : foldOutcome({ model, part, oracle, event, payload, given }, outcome);
      }).flat();
    });
  }

  /** Returns a function that evaluates a property's observer in a location, over round classes. */
  observerOf(
    party: Party,
    rule: object,
    mayBeDown: boolean,
  ): (location: FoldedLocation) => unknown {
    const part = { name: `observation of ${party.role.name}`, rule };
    return (location) =>
      this.#memoise(part, location, (lazyState) => {
        const values = this.#follow(part, party, START, (oracle) => {
          const up = oracle.rounds.chooser.choose(mayBeDown ? [true, false] : [true]);
          const seen = this.#execute(part, oracle, [lazyState()], {
            up,
            inboxEmpty: INBOX_EMPTY,
            timely: TIMELY,
          });
          const folded = oracle.rounds.fold(seen, "observes");
          return runObservationWithKey(() => folded, { rule: part.name });
        });
        if (new Set(values.map(({ text }) => text)).size === 1) return values[0]!.value;
        throw new OutsideFragment(
          part,
          "it compares rounds; let a rule keep the result in the state",
        );
      });
  }

  /** Whether a predicate may hold for some rounds within the round classes of its arguments. */
  mayPass(part: ModelPart, folded: readonly unknown[]): boolean {
    const given = this.#model.variables.unfold(folded, "argument");
    return this.#follow(
      part,
      this.#model.parties[0]!,
      START,
      (oracle) => this.#execute(part, oracle, given, null) !== false,
    ).includes(true);
  }

  #initialOf({ role: { name } }: Party): ModelPart {
    return { name: `initial.${name}`, rule: this.#model.family.model.initial[name]! };
  }

  #chooseStart(party: Party, oracle: FoldedOracle): Fields {
    const outcomes = this.#execute(this.#initialOf(party), oracle, []);
    if (!Array.isArray(outcomes)) return giveUp("it returns no fixed list of outcomes");
    return requireFields(oracle.rounds.chooser.choose<unknown>(outcomes)) as Fields;
  }

  readonly #contextOf = cached(({ context }: Cast) => ({
    ...context,
    parameters: {
      ...(context["parameters"] as Fields),
      [this.#model.variables.fields.parameter]: ROUND_BOUND,
    },
  }));

  /** @param context is added to the context, which follows `given`. Null passes no context. */
  #execute(
    { name, rule }: ModelPart,
    oracle: FoldedOracle,
    given: readonly unknown[],
    context: Fields | null = {},
  ): unknown {
    const all = context ? [...given, { ...this.#contextOf(oracle.cast), ...context }] : given;
    const { noteExpression } = this.native.trialSizes;
    const execute = () =>
      executeSymbolically(this.#model.sources, oracle, rule, all, noteExpression);
    const result = callModel(() => catchError(UnsupportedOperation, execute), { rule: name });
    if (result instanceof UnsupportedOperation) throw result;

    const shared = oracle.rounds.chooser.share(() => ({ isCompared: false }));
    this.#calls
      .getOrInsertComputed(oracle, () => [])
      .push({ rule, given, context, result, shared });
    return result;
  }

  /** Compares a path with JavaScript. Paths that differ only after the call has returned share one comparison. */
  #compare(part: ModelPart, oracle: FoldedOracle): void {
    const calls = this.#calls.get(oracle)!;
    calls.at(-1)!.shared.isCompared ||= this.native.compare(part, oracle, calls);
  }

  #follow<T>(
    part: ModelPart,
    party: Party,
    event: FlowEvent,
    call: (oracle: FoldedOracle) => T,
  ): readonly T[] {
    const { variables } = this.#model;
    const cast = this.#casts.of(party, event);
    const followAll = (onComparison: (term: Linear) => void) =>
      interpretOrRefuse(part, () =>
        mapFeasiblePaths((chooser) => {
          this.native.trialSizes.beginPath();
          const path = new RoundPath(variables, chooser);
          const oracle = new FoldedOracle(this.#model, event, cast, path, onComparison);
          const result = call(oracle);
          this.#compare(part, oracle);
          return result;
        }),
      );

    let constant = 0;
    const results = followAll((term) => (constant ||= countedIn(term)));
    if (constant > 0 && this.countedRounds === null) {
      // Only a refusal records a source line, so the rule runs again and is refused at the
      // comparison.
      const refusal = catchError(OutsideFragment, () =>
        followAll((term) => countedIn(term) > 0 && giveUp(COUNTS_ROUNDS)),
      );
      if (refusal instanceof OutsideFragment) this.countedRounds = { refusal, constant };
    }
    return results;
  }

  #memoise<T>(owner: object, location: FoldedLocation, compute: (lazyState: () => Fields) => T): T {
    const memos = this.#memos.getOrInsertComputed(owner, () => new Map<string, Memo>());
    const keyOf = (fields: readonly string[]) =>
      fields.map((field) => location.texts[field]).join("\n");
    for (const { fields, results } of memos.values()) {
      const known = results.get(keyOf(fields));
      if (known !== undefined) return known as T;
    }

    const reads = new Set<string>();
    const result = compute(() => this.#lazyStateOf(location, reads));
    const fields = [...reads].toSorted();
    memos
      .getOrInsertComputed(fields.join(), () => ({ fields, results: new Map() }))
      .results.set(keyOf(fields), result);
    return result;
  }

  #lazyStateOf(location: FoldedLocation, reads: Set<string>): Fields {
    const { alphabet } = this.#model;
    const { party, state } = location;
    const lazy: Record<string, LazyField> = {};
    for (const { name, optional } of structFields(alphabet.stateShapeOf(party.role))) {
      const set = alphabet.voteSetsOf(party).find(({ field }) => field === name);
      const votes = set && new FoldedVotes(new EarlierVotes(set));
      // A function can tell whether an optional field is present without reading it.
      if (optional) reads.add(name);
      if (votes) lazy[name] = new LazyField(() => votes);
      else if (state[name] !== undefined)
        lazy[name] = new LazyField(this.#unfolderOf(location, name), () => reads.add(name));
    }
    return lazy;
  }

  #unfolderOf({ state }: FoldedLocation, name: string): () => unknown {
    let fields: Fields | undefined;
    return () =>
      (fields ??= this.#model.variables.unfold({ [name]: state[name] }, `state ${name}`))[name];
  }
}

const COUNTS_ROUNDS =
  "it counts rounds; compare a round only with another round, the first round or the bound";

/**
 * Returns the constant in a comparison `term >= 0` of rounds, or 0 if it is so small that ordinary
 * rules have it. Those compare neighbouring rounds, or test the bound a few rounds ahead.
 */
const countedIn = (term: Linear): number => {
  const constant = Math.abs(term[""] ?? 0);
  const isAboutBound = variablesOf(ROUND_BOUND.term).some((name) => name in term);
  return constant > (isAboutBound ? 4 : 2) ? constant : 0;
};

const opaqueEventOf = (event: RuleEvent, payload: Fields, oracle: FoldedOracle): object => {
  if (event.kind === "input") return payload;
  const { signed, mixed } = event.message;
  return {
    from: oracle.cast.nodeOf(event.from.node),
    ...payload,
    ...(signed && {
      [signed.field]: {
        ...(payload[signed.field] as object),
        by: oracle.cast.nodeOf(event.by!.node),
      },
    }),
    ...(mixed && { [mixed.field]: oracle.receiveCertificate(mixed) }),
  };
};
