/**
 * Verifies that properties and `within` only compare versions. Most observations do not depend on
 * version numbers, which one test for each local state confirms. If an observation does depend on
 * them, the predicates that read it are also tested for misuse of versions.
 */
import { equal, type Observation } from "../../../../models/language/protocol.ts";
import { cached } from "../../../base/collections.ts";
import type { Instance } from "../../../model/instance.ts";
import { evaluateOnce, runObservationWithKey } from "../../../model/observed.ts";
import { type CheckedProperty, propertyScope } from "../../../model/properties/checked-property.ts";
import { observedValues, predicateInput } from "../../../model/properties/evaluate.ts";
import { NotReducible } from "../../../model/reductions.ts";
import { propertyPredicatesOf } from "../../../model/temporal/property.ts";
import type { Follow } from "../../../model/versions/follow.ts";
import {
  findVersionMisuse,
  type ShapedValue,
  type VersionedCall,
} from "../../../model/versions/misuse.ts";
import { isNetworkTimely } from "../../../model/standings.ts";
import { attempt, InvalidModel } from "../../../base/errors.ts";
import { localIn, standingOf, STANDINGS } from "../../evaluation/projections.ts";
import type { Tables } from "../../states/tables.ts";
import type { VersionNormaliser } from "../../memos/version-normaliser.ts";

type Vector = ArrayLike<number>;

interface Condition {
  readonly name: string;
  readonly observation: Observation;
  readonly predicates: readonly { readonly holds: (...seen: readonly object[]) => unknown }[];
  readonly isAboutSteps: boolean;
  /** Whether the predicate keeps a state of its own, and so cannot be called again. */
  readonly isRefinement: boolean;
}

/**
 * What an observation reads of one component of a state: a node's standing, or the history's id.
 */
interface Part {
  readonly column: number;
  readonly id: number;
}

const keyOf = (seen: unknown): string =>
  runObservationWithKey(() => seen, { rule: "observation" }).text;

const conditionsOf = (
  { scenario: { within } }: Instance,
  properties: readonly CheckedProperty[],
): readonly Condition[] => {
  const ofProperties = properties.map((property): Condition => {
    const { definition } = property;
    const predicates = propertyPredicatesOf(property);
    return {
      name: `property ${property.name}`,
      observation: definition.observation,
      predicates,
      isAboutSteps: propertyScope(property) === "step",
      isRefinement: property.refinement !== undefined,
    };
  });
  if (within === undefined) return ofProperties;

  const holds = (...seen: readonly object[]) => within.holds(...seen);
  const ofWithin = {
    name: "within",
    observation: within.observation,
    predicates: [{ holds }],
    isAboutSteps: false,
    isRefinement: false,
  };
  return [...ofProperties, ofWithin];
};

/** Makes the normaliser throw `NotReducible` at a state in which a condition misuses a version. */
export const verifyObservedVersions = (
  tables: Tables,
  normaliser: VersionNormaliser,
  properties: readonly CheckedProperty[],
): void => {
  const verifiers = conditionsOf(tables.instance, properties).map(
    (condition) => new ConditionVerifier(tables, normaliser, condition),
  );
  normaliser.onReached = (...vectors) => {
    for (const verifier of verifiers) verifier.verify(vectors);
  };
};

class ConditionVerifier {
  readonly #tables: Tables;
  readonly #normaliser: VersionNormaliser;
  readonly #condition: Condition;
  /** The components of a state vector that the condition observes. */
  readonly #columns: readonly number[];
  readonly #showsVersion = cached((_column: number) => new Map<number, boolean>());
  readonly #verified = new Set<string>();

  constructor(tables: Tables, normaliser: VersionNormaliser, condition: Condition) {
    const { nodes } = tables.instance;
    const { observation } = condition;
    this.#tables = tables;
    this.#normaliser = normaliser;
    this.#condition = condition;
    this.#columns = [
      ...nodes.filter(({ role }) => observation[role] !== undefined).map(({ index }) => index),
      ...(observation["history"] === undefined ? [] : [nodes.length + 1]),
    ];
  }

  /** @param vectors one state, or both states of a step. */
  verify(vectors: readonly Vector[]): void {
    const { name, isAboutSteps, isRefinement } = this.#condition;
    if (isAboutSteps !== (vectors.length === 2)) return;
    const states = vectors.map((vector) => this.#partsOf(vector));
    if (!states.some((parts) => parts.some((part) => this.#shows(part)))) return;
    if (isRefinement) throw new NotReducible("versions", `${name} observes a version`);

    const key = states.map((parts) => parts.map(({ id }) => id)).join();
    if (this.#verified.has(key)) return;
    const misuse = this.#findMisuse(states, (seen, follow) => this.#truthsOf(seen, follow));
    if (misuse !== null) throw new NotReducible("versions", misuse);
    this.#verified.add(key);
  }

  #partsOf(vector: Vector): readonly Part[] {
    const tables = this.#tables;
    return this.#columns.map((column) => ({
      column,
      id:
        column < tables.cells.length
          ? standingOf(tables, column, vector[column]!)
          : vector[column]!,
    }));
  }

  /** Whether the observed value of one component changes with the numbers of its versions. */
  #shows(part: Part): boolean {
    const known = this.#showsVersion(part.column);
    if (!known.has(part.id)) known.set(part.id, this.#findMisuse([[part]], keyOf) !== null);
    return known.get(part.id)!;
  }

  /** A predicate of final states may throw in other states, which counts as a result of its own. */
  #truthsOf(seen: readonly object[], follow: Follow): readonly unknown[] {
    const { name, predicates } = this.#condition;
    const isStuttering = (): boolean => seen.length === 2 && follow(equal)(seen[0], seen[1]);
    return predicates.map(({ holds }) => {
      const truth = attempt(() => evaluateOnce(follow(holds), seen, name));
      if (truth === true || isStuttering()) return true;
      return truth instanceof InvalidModel ? null : truth;
    });
  }

  /** Tests a function of what the condition observes in one state, or in both states of a step. */
  #findMisuse(
    states: readonly (readonly Part[])[],
    evaluate: (seen: readonly object[], follow: Follow) => unknown,
  ): string | null {
    const { name } = this.#condition;
    const call: VersionedCall = {
      name,
      inputs: states.flat().map((part) => this.#valueOf(part)),
      run: (values, follow) => {
        const seen = states.map((parts, at) =>
          this.#observe(parts, values.slice(at * parts.length), follow),
        );
        return [{ name, value: evaluate(seen, follow) }];
      },
    };
    return findVersionMisuse(this.#tables.instance, call, this.#normaliser.unverified);
  }

  #valueOf({ column, id }: Part): ShapedValue {
    const { instance, steps, history } = this.#tables;
    const node = instance.nodes[column];
    return node === undefined
      ? { shape: this.#normaliser.historyShape, value: history.value(id) }
      : { shape: node.shape, value: steps.state(column, localIn(id)) };
  }

  /** Returns the argument of the predicates, as if the state had only these parts. */
  #observe(parts: readonly Part[], values: readonly object[], follow: Follow): object {
    const { instance } = this.#tables;
    const states: object[] = [];
    for (const [at, { column }] of parts.entries()) states[column] = values[at]!;
    const history = states[instance.nodes.length + 1];
    const observation: Observation = Object.fromEntries(
      Object.entries(this.#condition.observation)
        .filter(([name]) => name !== "history" || history !== undefined)
        .map(([name, observe]) => [name, observe && follow(observe)]),
    );

    const flagsOf = (node: number): number =>
      parts.find(({ column }) => column === node)!.id % STANDINGS;
    const snapshot = {
      instance,
      states,
      history,
      isLoyal: (node: number) => states[node] !== undefined,
      isUp: (node: number) => (flagsOf(node) & 2) !== 0,
      isInboxEmpty: (node: number) => (flagsOf(node) & 1) !== 0,
      isTimely: isNetworkTimely(
        instance,
        parts.some(({ column, id }) => column < instance.nodes.length && id % STANDINGS >= 4),
      ),
      isQuiescent: () => false,
      isDeadlocked: () => false,
    };
    return predicateInput(observation, observedValues(snapshot, observation));
  }
}
