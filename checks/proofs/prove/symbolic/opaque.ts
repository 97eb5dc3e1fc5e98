/**
 * The symbolic values of the interpreter. They are called *opaque* because they hide what differs
 * between sizes: a node's id, a number that depends on n or t, or a list of unknown length and
 * order. All other data is called *plain*.
 */
import { type Linear, plus, type Term, variablesOf } from "../../../base/linear.ts";
import { knownVotesOf } from "../extraction/opaque-votes.ts";
import { giveUp } from "../../../model/functions/syntax/unsupported.ts";

/** A symbolic value, which stands for something that differs between sizes of the system. */
export abstract class Opaque {
  /**
   * Aborts symbolic execution because of an unsupported operation on this value, and suggests what
   * to write instead.
   * @param verb names the operation, to complete a message such as "it {verb} a list of nodes".
   */
  abstract refuse(verb: string): never;

  /** Ends the execution if native code ever converts this value, and would compare it as NaN. */
  [Symbol.toPrimitive](): never {
    return this.refuse("passes to native code");
  }
}

/** A symbolic node id, which interpreted code can only compare for equality. */
export class OpaqueNode extends Opaque {
  /** The node's real id in the fixed-size system from which the automaton is extracted. */
  readonly id: string;
  readonly role: string;
  /**
   * True if this id is one specific node: the rule's `self`, or the sender `from`. False if it
   * stands for an arbitrary other node of the role.
   */
  readonly isNamed: boolean;

  constructor(id: string, role: string, isNamed: boolean) {
    super();
    this.id = id;
    this.role = role;
    this.isNamed = isNamed;
  }

  refuse(verb: string): never {
    return giveUp(
      `it ${verb} a node's id; compare ids only with self or from, by ===, and test a role ` +
        "with nodes.ROLE.includes(from)",
    );
  }
}

/**
 * A symbolic integer, such as a threshold or a number of nodes. It is a linear term over variables
 * that are never negative.
 */
export class OpaqueNumber extends Opaque {
  readonly term: Linear;

  constructor(term: Linear) {
    super();
    this.term = term;
  }

  refuse(verb: string): never {
    if (variablesOf(this.term).some(isRoundVariable))
      giveUp(`it ${verb} a round; only store, increment and compare rounds, or call leaderOf`);
    return giveUp(
      `it ${verb} a number that follows the size; a rule may add a constant to a threshold ` +
        "and pass it to atLeast, and a property may add and compare numbers of nodes",
    );
  }
}

/** A symbolic number that need not be an integer. `fractions.ts` has its operations. */
export abstract class OpaqueQuotient extends Opaque {
  refuse(verb: string): never {
    return giveUp(
      `it ${verb} a fraction of a number of nodes; compare whole numbers, as in 3 * count > 2 * total`,
    );
  }
}

/** Marks the names of the variables that stand for rounds, in a proof for all rounds. */
export const ROUND_MARK = "round:";

export const isRoundVariable = (name: string): boolean => name.includes(ROUND_MARK);

export const isOpaqueRound = (value: unknown): value is OpaqueNumber =>
  value instanceof OpaqueNumber && variablesOf(value.term).every(isRoundVariable);

/**
 * A field of a record whose reads the caller wants to see. `{ ...record }` copies the field without
 * reading it, so a result is valid for any value of the fields that a function has only copied.
 */
export class LazyField extends Opaque {
  readonly read: () => unknown;
  /** Returns the field's value without counting as a read. */
  readonly peek: () => unknown;

  constructor(peek: () => unknown, onRead?: () => void) {
    super();
    this.peek = peek;
    this.read = () => {
      onRead?.();
      return peek();
    };
  }

  refuse(verb: string): never {
    return giveUp(`it ${verb} a whole state; use its fields`);
  }
}

/**
 * Converts a linear term to a value: an ordinary number if it is constant, else a symbolic number.
 */
export const numberOf = (term: Term): number | OpaqueNumber => {
  const sum = plus(term);
  return variablesOf(sum).length === 0 ? (sum[""] ?? 0) : new OpaqueNumber(sum);
};

/** An item of a symbolic list, and a linear term for how often the item occurs in the list. */
export interface ListEntry {
  readonly value: unknown;
  readonly count: Term;
}

/**
 * A symbolic array or set, represented as a multiset. Its order is unknown, and its length may be a
 * symbolic number.
 */
export class OpaqueList extends Opaque {
  readonly entries: readonly ListEntry[];
  readonly isSet: boolean;

  constructor(entries: readonly ListEntry[], isSet = false) {
    super();
    this.entries = entries;
    this.isSet = isSet;
  }

  refuse(verb: string): never {
    return giveUp(
      `it ${verb} a list of nodes; use some, every, includes, filter, map or new Set, ` +
        "without an index",
    );
  }
}

/**
 * The spread `...list` of a symbolic list. It is stored as a single argument of a call, or a single
 * element of an array, but stands for all items of the list.
 */
export class OpaqueItems extends OpaqueList {}

/**
 * A symbolic set of unknown size, such as a set of votes. Interpreted code cannot list its
 * members, and queries it only through functions of the language, such as `atLeast`.
 */
export abstract class OpaqueSet extends Opaque {
  /** Whether the members are node ids, so that `has` asks the same as `hasVoted`. */
  abstract readonly holdsIds: boolean;
}

/** The index that a callback over a symbolic list receives. Using it aborts symbolic execution. */
class OpaqueIndex extends Opaque {
  refuse(): never {
    return giveUp(
      "it uses the position of a node in a list; treat all nodes of a role equally, and give " +
        "special nodes a role of their own",
    );
  }
}

export const OPAQUE_INDEX: Opaque = new OpaqueIndex();

export const entriesOf = (list: OpaqueList | readonly unknown[]): readonly ListEntry[] =>
  list instanceof OpaqueList
    ? list.entries
    : list.flatMap((value) => (value instanceof OpaqueItems ? value.entries : { value, count: 1 }));

/**
 * Builds the value of an array literal or a rest parameter: an ordinary array, or a symbolic list
 * if the items include the spread of a symbolic list.
 */
export const listOfItems = (items: readonly unknown[]): OpaqueList | readonly unknown[] =>
  items.some((item) => item instanceof OpaqueItems) ? new OpaqueList(entriesOf(items)) : items;

export const isAnyList = (value: unknown): value is OpaqueList | readonly unknown[] =>
  value instanceof OpaqueList ? !value.isSet : Array.isArray(value);

export const isObject = (value: unknown): value is object =>
  typeof value === "function" || (typeof value === "object" && value !== null);

/**
 * Finds the first part of a value that must not be passed to native code: a symbolic value, or a
 * function, getter or class instance whose code might be called. Returns undefined if there is
 * none.
 */
const hiddenPartOf = (
  value: unknown,
  isAllowed: (part: object) => boolean = () => false,
): object | undefined => {
  if (!isObject(value) || isAllowed(value)) return undefined;
  if (value instanceof Opaque || typeof value === "function" || knownVotesOf(value)) return value;

  const isCollection = value instanceof Set || value instanceof Map;
  const prototype: unknown = Object.getPrototypeOf(value);
  const isData = Array.isArray(value) || prototype === Object.prototype || prototype === null;
  if (!isCollection && !isData) return value;

  const parts: Iterable<unknown> = isCollection ? value : fieldsOrGettersOf(value);
  for (const part of parts) {
    const hidden = hiddenPartOf(part, isAllowed);
    if (hidden !== undefined) return hidden;
  }
  return undefined;
};

const fieldsOrGettersOf = (value: object): readonly unknown[] =>
  Reflect.ownKeys(value).map((name): unknown => {
    const field = Reflect.getOwnPropertyDescriptor(value, name)!;
    return "value" in field ? field.value : Reflect.get(field, "get");
  });

/**
 * Checks that a value is plain data, without symbolic values or functions, and returns it.
 * @param verb names the attempted operation in the error message, such as "compares".
 * @param isAllowed exempts parts of the value from the check.
 * @throws UnsupportedOperation
 */
export const requirePlain = <T>(
  value: T,
  verb: string,
  isAllowed?: (part: object) => boolean,
): T => {
  const part = hiddenPartOf(value, isAllowed);
  if (part instanceof Opaque) part.refuse(verb);
  if (part !== undefined) giveUp(`it ${verb} a value that is not plain data`);
  return value;
};

/** Like `requirePlain`, but the values of a map may hold rounds, since a map only moves its values. */
export const requirePlainKeys = <T>(collection: T, verb: string): T => {
  if (!(collection instanceof Map)) return requirePlain(collection, verb);
  requirePlain([...collection.keys()], verb);
  return requirePlain(collection, verb, isOpaqueRound);
};

/** Copies nested arrays and records, and replaces everything else in them. */
export const mapLeaves = (value: unknown, replace: (leaf: unknown) => unknown): unknown => {
  if (Array.isArray(value)) return value.map((item) => mapLeaves(item, replace));
  if (!isObject(value) || Object.getPrototypeOf(value) !== Object.prototype) return replace(value);
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, mapLeaves(field, replace)]),
  );
};

/** Whether a string could be the id of a node of the role in some system, as "replica57" could. */
export const mayBeIdOf = (role: string, text: unknown): boolean =>
  typeof text === "string" && text.startsWith(role) && /^\d*$/.test(text.slice(role.length));
