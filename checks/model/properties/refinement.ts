/**
 * Checks a refinement mapping for one choice of parameters. The rest of the checker treats it as an
 * action property, whose predicate also decides on initial states.
 */
import type { Model, Refinement } from "../../../models/language/protocol.ts";
import { caught, InvalidModel, OutsideSchema, UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import { isRecord } from "../../base/values.ts";
import type { RefinementReport } from "../../results/report.ts";
import { callModel } from "../apply.ts";
import { rangesOf } from "../instance/parameters.ts";
import { describeValue } from "../schema/print.ts";
import { toJsonRecord } from "../schema/to-json.ts";
import { validateParts } from "../validation/parts.ts";
import { abstractStateKey, Specification, type AbstractState } from "./specification.ts";

/** The most steps of a specification that are memoised; a long log can visit any number. */
const MAX_MEMOISED = 2 ** 18;

export class RefinementChecker {
  readonly specification: Specification;
  readonly #property: Refinement;
  readonly #place: { readonly rule: string };
  /** Memo: the rules that lead from one abstract state to another, by the keys of both. */
  readonly #steps = new Map<string, ReadonlyMap<string, readonly string[]>>();
  #memoised = 0;
  /** The rules of the specification that some step of the model has implemented. */
  readonly taken = new Set<string>();

  /**
   * @param own the parameters of the model that has the property.
   * @throws UsageError if the specification is unsuitable, or a parameter of it is invalid.
   */
  constructor(name: string, property: Refinement, own: Readonly<Record<string, unknown>>) {
    const model = property.specification as Model;
    this.#property = property;
    this.#place = { rule: `property ${name}` };
    const { parameters = () => ({}) } = property;
    const given = callModel(() => parameters(own as never), this.#place);
    if (!isRecord(given))
      throw new InvalidModel(`expected parameters, actual ${describeValue(given)}`, this.#place);
    this.specification = this.#inSpecification(() => {
      validateParts(model);
      const shared = rangesOf(model).filter(({ name }) => Object.hasOwn(own, name));
      const inherited = Object.fromEntries(shared.map(({ name }) => [name, own[name]]));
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
   * With one argument: whether an initial state maps to one of the specification. With two: whether
   * a step maps to one of the specification, or stutters.
   */
  readonly holds = (...seen: readonly object[]): boolean => {
    const [before, after] = seen.map((one) => this.mapped(one));
    if (before instanceof OutsideSchema || after instanceof OutsideSchema) return false;
    if (after === undefined)
      return this.#inSpecification(() => this.specification.isInitial(before!));
    if (abstractStateKey(before!) === abstractStateKey(after)) return true;
    const rules = this.#stepsFrom(before!).get(abstractStateKey(after));
    for (const rule of rules ?? []) this.taken.add(rule);
    return rules !== undefined;
  };

  /**
   * Maps observed values to an abstract state, or to the reason why its schemas have no such state.
   * @throws InvalidModel unless the mapping returns one state for each node of the specification.
   */
  mapped(seen: object): AbstractState | OutsideSchema {
    const { setting, model } = this.specification.instance;
    const { mapping } = this.#property;
    const given = callModel(() => mapping(seen as never, setting as never), this.#place);
    const refuse = (why: string): never => {
      throw new InvalidModel(`the mapping to ${model.name}: ${why}`, this.#place);
    };
    const roles = Object.keys(setting.nodes);
    if (!isRecord(given))
      return refuse(`expected { ${roles.join(", ")} }, actual ${describeValue(given)}`);
    for (const role of Object.keys(given))
      if (!roles.includes(role)) refuse(unknownName("role", role, roles));
    const states = Object.entries(setting.nodes).flatMap(([role, { length }]) => {
      const list = given[role];
      if (Array.isArray(list) && list.length === length) return Array.from<unknown>(list);
      const actual = Array.isArray(list) ? `one of ${list.length}` : describeValue(list);
      return refuse(
        `${role}: expected a list of ${length}, a state for each node; actual ${actual}`,
      );
    });
    return caught(OutsideSchema, () => this.specification.stateOf(states));
  }

  #stepsFrom(before: AbstractState): ReadonlyMap<string, readonly string[]> {
    const known = this.#steps.get(abstractStateKey(before));
    if (known !== undefined) return known;
    const steps = new Map<string, readonly string[]>();
    for (const { rule, after } of this.#inSpecification(() => this.specification.moves(before)))
      steps.set(abstractStateKey(after), [...(steps.get(abstractStateKey(after)) ?? []), rule]);
    if ((this.#memoised += steps.size + 1) > MAX_MEMOISED) {
      this.#steps.clear();
      this.#memoised = 0;
    }
    this.#steps.set(abstractStateKey(before), steps);
    return steps;
  }

  /** Names the specification in its errors, which would seem to be about the checked model. */
  #inSpecification<T>(run: () => T): T {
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
