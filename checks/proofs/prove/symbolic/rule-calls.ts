/**
 * Connects the extraction of the automaton with the symbolic interpreter. Before a call of a rule,
 * an `initial` or an observation, it *hides* the ids, node lists and thresholds of a concrete
 * system behind symbolic values. Afterwards it *reveals* them in the result, which can then be
 * compared with the result of the native call.
 */
import {
  add,
  atLeast,
  hasVoted,
  type NodeId,
  type Context,
} from "../../../../models/language/protocol.ts";
import { type Linear, minus, plus, valueOfTerm, variablesOf } from "../../../base/linear.ts";
import type { Fields } from "../../../base/values.ts";
import type { OpaqueRunner } from "../extraction/opaque-runner.ts";
import { knownVotesOf } from "../extraction/opaque-votes.ts";
import { type Family, type FamilyRole, hasOneNode } from "../family.ts";
import { executeSymbolically, type ExpressionListener } from "./evaluator.ts";
import type { Oracle } from "./execution.ts";
import { requireNoSpread } from "./natives.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";
import {
  entriesOf,
  isAnyList,
  isObject,
  listOfItems,
  mapLeaves,
  mayBeIdOf,
  numberOf,
  OpaqueList,
  OpaqueNode,
  OpaqueNumber,
  requirePlain,
} from "./opaque.ts";
import type { BuiltIn } from "../../../model/functions/syntax/built-ins.ts";
import type { Sources } from "../../../model/functions/syntax/sources.ts";

/**
 * Creates a symbolic integer of any sign, for a parameter such as a threshold. Symbolic variables
 * are assumed to be non-negative, so the integer is x - y for two variables, which are named `name`
 * and `-name`.
 */
export const unknownNumber = (name: string): unknown => numberOf(minus(name, `-${name}`));

/**
 * Runs a model's functions symbolically, to show that they behave the same for any number of nodes.
 * It takes the arguments of a real call, and replaces node ids, node lists and thresholds with
 * symbolic values. It converts the result back, for comparison with the real call's result. One
 * object serves one acting node and one sender.
 */
export class RuleCalls implements Oracle {
  readonly #family: Family;
  readonly #runner: OpaqueRunner;
  readonly #role: FamilyRole;
  readonly #nodes = new Map<unknown, OpaqueNode | NodeId>();
  #context: object | undefined;

  /** @param named the ids of the acting node and, if it handles a message, of the sender. */
  constructor(family: Family, runner: OpaqueRunner, role: FamilyRole, named: readonly unknown[]) {
    this.#family = family;
    this.#runner = runner;
    this.#role = role;
    for (const owner of family.roles)
      for (const id of runner.idsOf(owner)) {
        const node = new OpaqueNode(id, owner.name, named.includes(id));
        this.#nodes.set(id, hasOneNode(owner) ? id : node);
      }
  }

  /**
   * Executes a function of the model symbolically.
   * @param given the concrete arguments: `[context]` for `initial`, `[state, context]` for an
   * observation, or `[state, event, context]` for a rule.
   * @throws UnsupportedOperation
   */
  execute(
    sources: Sources,
    callee: unknown,
    given: readonly object[],
    onExpression: ExpressionListener,
  ): unknown {
    const real = given.at(-1) as Context;
    this.#context ??= this.#hideContext(real);
    const context = "up" in real ? { ...this.#context, up: real.up } : this.#context;

    const [state, event] = given.slice(0, -1) as readonly Fields[];
    const sender = this.#nodes.get(event?.["from"]);
    const inputs = [state, { ...event, ...(sender && { from: sender }) }];
    const hidden = [...inputs.slice(0, given.length - 1), context];
    return executeSymbolically(sources, this, callee, hidden, onExpression);
  }

  /**
   * Takes the new state and the messages from a symbolic call of a rule, and replaces their
   * symbolic node ids with real ids.
   * @throws UnsupportedOperation if a symbolic value is anywhere but in the state's sets of votes
   * or a message's receivers, for example in a payload.
   */
  revealOutcome(outcome: unknown): unknown {
    if (outcome === null) return null;
    const { state, sends } = outcome as { readonly state: Fields; readonly sends: unknown };
    const votes: readonly unknown[] = Object.values(
      this.#family.model.votes?.[this.#role.name] ?? {},
    );
    const fields = Object.entries(state).map(([name, value]) => [
      name,
      votes.includes(name) ? this.#reveal(value) : requirePlain(value, "stores"),
    ]);

    return {
      state: votes.length === 0 ? requirePlain(state, "stores") : Object.fromEntries(fields),
      sends: valuesOfList(sends).map((send) => {
        const { to, ...message } = send as Fields;
        const ids = valuesOfList(to).map((node) =>
          node instanceof OpaqueNode ? node.id : this.#reveal(node),
        );
        return { ...requirePlain(message, "sends"), to: ids };
      }),
    };
  }

  /**
   * Takes the result of a symbolic call of a role's `initial` function, which lists a node's
   * possible initial states and messages. Replaces the symbolic node ids in it with real ids.
   * @throws UnsupportedOperation
   */
  revealOutcomes(outcomes: unknown): unknown {
    if (outcomes instanceof OpaqueList) outcomes.refuse("has an outcome for each item of");
    return valuesOfList(outcomes).map((outcome) => this.revealOutcome(outcome));
  }

  /** Replaces the symbolic thresholds in an observed value with numbers. @throws UnsupportedOperation */
  revealObserved(value: unknown): unknown {
    requirePlain(value, "observes", (part) => part instanceof OpaqueNumber);
    return requirePlain(
      mapLeaves(value, (leaf) => this.#revealThreshold(leaf)),
      "observes",
    );
  }

  ask(term: Readonly<Record<string, number>>): never {
    return refuseSizeTest(this.#family, term);
  }

  callBuiltIn(name: BuiltIn, given: readonly unknown[]): unknown {
    if (name === "become" || name === "to") return buildOutcomePart(name, given);
    const [first, second, third] = requireNoSpread(given);
    if (name === "hasVoted")
      return Reflect.apply(hasVoted, undefined, this.#reveal(given) as unknown[]);
    if (name === "atLeast") {
      const threshold = knownVotesOf(second) ? this.#revealThreshold(first) : first;
      requirePlain([threshold, third], "tests a set that is not the state's against");
      return Reflect.apply(atLeast, undefined, [threshold, this.#reveal(second), third]);
    }

    if (name !== "add") return giveUp(`it calls ${name}, with which only invariants can be proved`);

    // The call is `add(set, item)`, and the item may contain symbolic node ids. A set of votes gets
    // the item with real ids, which is safe since rules cannot read the members of such a set. Any
    // other set gets the item unchanged, or a rule could learn a real id by reading the item back.
    const vote = this.#reveal(second);
    const set = this.#reveal(first) as ReadonlySet<unknown>;
    if (knownVotesOf(first)) return add(set, vote);
    return add(set, vote) === set ? first : add(first as ReadonlySet<unknown>, second);
  }

  #hideContext(context: Context): object {
    const { roles, sized } = this.#family;
    const given = context.parameters as Fields;
    const parameters = Object.keys(given).map((name) => [
      name,
      sized.has(name) ? unknownNumber(name) : given[name],
    ]);

    return {
      self: this.#nodes.get(context.self),
      nodes: Object.fromEntries(roles.map((role) => [role.name, this.#listOf([role])])),
      everyone: this.#listOf(roles),
      peers: this.#listOf([this.#role], context.self),
      parameters: Object.fromEntries(parameters),
    };
  }

  /**
   * Builds a symbolic list of the nodes of some roles, valid for any number of nodes: for example,
   * "this node, the sender, and zero or more other servers". If each of the roles has exactly one
   * node, the result is a plain array.
   */
  #listOf(roles: readonly FamilyRole[], without?: NodeId): unknown {
    const entries = roles
      .flatMap((role) => this.#runner.idsOf(role))
      .filter((id) => id !== without)
      .map((id) => {
        const value = this.#nodes.get(id);
        const isUnnamed = value instanceof OpaqueNode && !value.isNamed;
        return { value, count: isUnnamed ? `nodes of ${value.role}` : 1 };
      });
    return roles.every(hasOneNode) ? entries.map(({ value }) => value) : new OpaqueList(entries);
  }

  /**
   * Replaces the symbolic ids of the acting node and the sender with their real ids, throughout a
   * value. Rejects a hard-coded string such as "server7", which would name a node in large systems
   * but not in small ones.
   */
  #reveal(value: unknown): unknown {
    if (value instanceof OpaqueNode) return value.isNamed ? value.id : value.refuse("singles out");
    if (this.#family.roles.some((role) => !hasOneNode(role) && mayBeIdOf(role.name, value)))
      giveUp(`it names the node ${String(value)}; give a special node a role of its own`);
    if (!isObject(value) || knownVotesOf(value)) return value;

    requirePlain(
      value,
      "uses as a vote",
      (part) => part instanceof OpaqueNode || !!knownVotesOf(part),
    );
    if (Array.isArray(value)) return value.map((item) => this.#reveal(item));
    if (value instanceof Set) return new Set([...value].map((member) => this.#reveal(member)));
    if (value instanceof Map) return requirePlain(value, "uses as a vote");
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [key, this.#reveal(item)]),
    );
  }

  /**
   * Converts the symbolic first argument of `atLeast(threshold, votes)` to a number, using the
   * parameter values of `#runner`. The argument must be a threshold that the model declares, plus
   * or minus a constant, such as `quorum - 1`.
   */
  #revealThreshold(threshold: unknown): unknown {
    if (!(threshold instanceof OpaqueNumber)) return threshold;
    const { name, shift } = shiftedThresholdOf(this.#family, threshold);
    return Number(this.#runner.parameters[name]) + shift;
  }
}

/** Reads a symbolic number as a declared threshold plus a constant. @throws UnsupportedOperation */
export const shiftedThresholdOf = ({ thresholds }: Family, value: OpaqueNumber) => {
  for (const name of thresholds.keys()) {
    const shift = plus(minus(value.term, name), `-${name}`);
    if (variablesOf(shift).length === 0) return { name, shift: valueOfTerm(shift, () => 0) };
  }
  return value.refuse("computes a threshold from");
};

/** Ends the execution of a rule that compares a number which depends on the size. */
export const refuseSizeTest = ({ sized }: Family, term: Linear): never =>
  giveUp(
    variablesOf(term).some((name) => sized.has(name))
      ? "it compares a threshold; pass it only to atLeast, or declare it with min or max"
      : "it depends on the number of nodes in a list; count votes with atLeast",
  );

/** Evaluates `become` or `to`, whose arguments may be symbolic. */
export const buildOutcomePart = (name: "become" | "to", given: readonly unknown[]): object => {
  if (name === "become")
    return { state: requireNoSpread(given.slice(0, 1))[0], sends: listOfItems(given.slice(1)) };
  const [nodes, tag, payload] = requireNoSpread(given);
  return { to: isAnyList(nodes) ? nodes : [nodes], tag, payload: payload ?? {} };
};

/**
 * Returns the items of an array or of a symbolic list. An entry of a symbolic list may stand for
 * many equal items, but is returned once.
 */
export const valuesOfList = (list: unknown): readonly unknown[] =>
  isAnyList(list) ? entriesOf(list).map(({ value }) => value) : giveUp("it returns no outcome");
