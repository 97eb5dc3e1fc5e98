/**
 * Checks that a model refines an abstract model, its *specification*, under a refinement mapping
 * (Abadi and Lamport, 1991). Every initial state must map to an initial state of the specification.
 * Every step must map to a step of the specification, or leave the abstract state unchanged. The
 * rest of the checker treats this as a property of steps that is also evaluated in initial states.
 */
import type { Model, Refinement } from "../../../models/language/protocol.ts";
import { catchError, InvalidModel, OutsideSchema, UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { isRecord } from "../../base/values.ts";
import type { RefinementReport } from "../../results/report.ts";
import { callModel } from "../apply.ts";
import { rangesOf } from "../instance/parameters.ts";
import { describeValue } from "../schema/print.ts";
import { toJsonRecord } from "../schema/to-json.ts";
import { validateParts } from "../validation/parts.ts";
import { abstractStateKey, Specification, type AbstractState } from "./specification.ts";

/**
 * The maximum number of transitions of the abstract model that are memoised. Validating a long log
 * can visit any number of them.
 */
const MAX_MEMOISED = 2 ** 18;

export class RefinementChecker {
  readonly specification: Specification;
  readonly #property: Refinement;
  readonly #place: { readonly rule: string };
  /** Memoises abstract transitions: source state key -> target state key -> names of the rules. */
  readonly #steps = new Map<string, ReadonlyMap<string, readonly string[]>>();
  #memoised = 0;
  /** The rules of the specification that some step of the model has implemented. */
  readonly taken = new Set<string>();

  /**
   * @param concreteParameters the parameters of the refining model. The specification inherits
   * those for which it has a parameter of the same name.
   * @throws UsageError if the specification is unsuitable, or one of its parameters is invalid.
   */
  constructor(
    name: string,
    property: Refinement,
    concreteParameters: Readonly<Record<string, unknown>>,
  ) {
    const model = property.specification as Model;
    this.#property = property;
    this.#place = { rule: `property ${name}` };

    const { parameters = () => ({}) } = property;
    const given = callModel(() => parameters(concreteParameters as never), this.#place);
    if (!isRecord(given))
      throw new InvalidModel(`expected parameters, actual ${describeValue(given)}`, this.#place);

    this.specification = this.#withSpecificationErrors(() => {
      validateParts(model);
      const shared = rangesOf(model).filter(({ name }) => Object.hasOwn(concreteParameters, name));
      const inherited = Object.fromEntries(
        shared.map(({ name }) => [name, concreteParameters[name]]),
      );
      return new Specification(model, { ...inherited, ...given });
    });
  }

  /** Whether a step that was checked so far has changed the abstract state. */
  get hasMoved(): boolean {
    return this.taken.size > 0;
  }

  get report(): RefinementReport {
    const { instance, rules } = this.specification;
    return {
      model: instance.model.name,
      parameters: toJsonRecord(instance.parameters),
      untaken: rules.filter((rule) => !this.taken.has(rule)),
    };
  }

  /**
   * The predicate of the refinement property. Each argument holds the values that the refinement
   * mapping reads from one state of the model.
   * - `holds(state)`: an initial state must map to an initial state of the specification.
   * - `holds(before, after)`: a step must map to a step of the specification, or leave the abstract
   *   state unchanged. The specification's matching rules are added to `taken`.
   */
  readonly holds = (...seen: readonly object[]): boolean => {
    const [before, after] = seen.map((observed) => this.mapped(observed));
    if (before instanceof OutsideSchema || after instanceof OutsideSchema) return false;
    if (after === undefined)
      return this.#withSpecificationErrors(() => this.specification.isInitial(before!));
    if (abstractStateKey(before!) === abstractStateKey(after)) return true;

    const rules = this.#stepsFrom(before!).get(abstractStateKey(after));
    for (const rule of rules ?? []) this.taken.add(rule);
    return rules !== undefined;
  };

  /** Whether the observations before and after a step map to the same abstract state. */
  readonly stutters = (...seen: readonly object[]): boolean => {
    const [before, after] = seen.map((observed) => this.mapped(observed));
    const isInvalid = before instanceof OutsideSchema || after instanceof OutsideSchema;
    return !isInvalid && abstractStateKey(before!) === abstractStateKey(after!);
  };

  /**
   * Applies the refinement mapping to the values observed in a state. Returns the abstract state,
   * or the schema error if the result violates the specification's schemas.
   * @throws InvalidModel unless the mapping returns one state for each node of the specification.
   */
  mapped(seen: object): AbstractState | OutsideSchema {
    const { setting, model } = this.specification.instance;
    const { mapping } = this.#property;
    const statesByRole = callModel(() => mapping(seen as never, setting as never), this.#place);
    const refuse = (reason: string): never => {
      throw new InvalidModel(`the mapping to ${model.name}: ${reason}`, this.#place);
    };

    const roles = Object.keys(setting.nodes);
    if (!isRecord(statesByRole))
      return refuse(`expected { ${roles.join(", ")} }, actual ${describeValue(statesByRole)}`);
    for (const role of Object.keys(statesByRole))
      if (!roles.includes(role)) refuse(unknownName("role", role, roles));

    const states = Object.entries(setting.nodes).flatMap(([role, { length }]) => {
      const list = statesByRole[role];
      if (Array.isArray(list) && list.length === length) return Array.from<unknown>(list);
      const actual = Array.isArray(list) ? `one of ${list.length}` : describeValue(list);
      return refuse(
        `${role}: expected a list of ${length}, a state for each node; actual ${actual}`,
      );
    });
    return catchError(OutsideSchema, () => this.specification.stateOf(states));
  }

  #stepsFrom(before: AbstractState): ReadonlyMap<string, readonly string[]> {
    const known = this.#steps.get(abstractStateKey(before));
    if (known !== undefined) return known;

    const steps = new Map<string, readonly string[]>();
    for (const { rule, after } of this.#withSpecificationErrors(() =>
      this.specification.moves(before),
    ))
      steps.set(abstractStateKey(after), [...(steps.get(abstractStateKey(after)) ?? []), rule]);

    this.#memoised += steps.size + 1;
    if (this.#memoised > MAX_MEMOISED) {
      this.#steps.clear();
      this.#memoised = 0;
    }
    this.#steps.set(abstractStateKey(before), steps);
    return steps;
  }

  /**
   * Runs code of the specification, and adds the specification's name to any error. The error would
   * otherwise seem to be about the model that is being checked.
   */
  #withSpecificationErrors<T>(run: () => T): T {
    try {
      return run();
    } catch (error) {
      const { name = "its specification" } = this.#property.specification;
      if (error instanceof UsageError)
        throw new UsageError(`${this.#place.rule}: cannot refine ${name}: ${error.message}`);
      if (!(error instanceof InvalidModel)) throw error;
      throw new InvalidModel(error.message, {
        rule: `${error.rule} of ${name}`,
        ...(error.field !== null && { field: error.field }),
      });
    }
  }
}
