/**
 * Finds the slips that a person could make in a module's rules: a dropped guard, a comparison that is
 * off by one, a quorum that is one short, a forgotten send or update, and a field that is not durable.
 */
import {
  type BabelNode,
  constantStringOf,
  memberKeyOf,
  type ParsedModule,
} from "../../base/host/syntax.ts";
import type { MutationSite } from "../../model/mutant.ts";
import { conditionsOf, isPredicate, weakeningsOf } from "./guards.ts";
import { withoutConditionOf } from "./store-conditions.ts";
import { type Ancestry, withoutTypes } from "./tree.ts";

/** A change to the value of one expression. */
export interface Slip extends Pick<MutationSite, "kind" | "field" | "isReset"> {
  readonly node: BabelNode;
  /** The code that is changed, on one line. For a message, this is its tag. */
  readonly code: string;
  /** What the slip does to that code, such as `is left out`. */
  readonly effect: string;
  /** The call of `to` that a slip leaves out, which distinguishes messages with the same tag. */
  readonly call?: string;
  /** The source of the function that gives the correct value. By default it returns its argument. */
  readonly correct?: string;
  /** The source of the function that gives the mutant's value, from the expression or its operands. */
  readonly mutated: string;
  /** The code that a person would write in place of `node`; absent if there is no plain form. */
  readonly written?: string;
  /** Set if the two functions take the operands of a binary expression. */
  readonly takesOperands?: true;
  /** Set if the expression is a shorthand member, such as `votes` in `{ ...node, votes }`. */
  readonly isShorthand?: boolean;
  /** The arrow function whose first argument `mutated` reads under the name `STATE_ARGUMENT`. */
  readonly needsStateOf?: BabelNode;
}

export const STATE_ARGUMENT = "__state";

/** Lists a module's slips, those of an expression before those of its parts. */
export const slipsIn = (module: ParsedModule, ancestry: Ancestry): readonly Slip[] => {
  const finder = new SlipFinder(module, ancestry);
  return module.nodes.flatMap((node) => finder.slipsAt(node));
};

const OFF_BY_ONE: Readonly<Record<string, string>> = { "<": "<=", "<=": "<", ">": ">=", ">=": ">" };
/** Accepts a set of nodes if one more node would make it a quorum. */
const SHORT_QUORUM =
  "(isQuorum) => (members, all) => { const held = [...members]; " +
  "return [held, ...all.map((other) => [...held, other])].some((set) => isQuorum(set, all)); }";

/** Takes the recipients from a message, or all messages from a list. */
const UNSENT =
  "(sent) => (sent?.length > 0 ? [] : sent?.to?.length > 0 ? { ...sent, to: [] } : sent)";

/** Finds the number of votes in one side of a comparison, such as `votes.size` in `2 * votes.size`. */
const countIn = (side: BabelNode): BabelNode | undefined => {
  if (side.operator === "*") return countIn(side.left) ?? countIn(side.right);
  const { object, property } = side;
  const listsNodes = /^(?:nodes|peers|everyone)$/.test(object?.object?.name ?? object?.name);
  return ["size", "length"].includes(property?.name) && !listsNodes ? side : undefined;
};

/** Whether an operand is a number above 1, a constant such as `MAX_TRIES`, or a parameter. */
const isLimit = ({ type, value, name, object }: BabelNode): boolean =>
  (type === "NumericLiteral" && value > 1) ||
  /^[A-Z][A-Z_\d]+$/.test(name ?? "") ||
  (object?.name ?? object?.property?.name) === "parameters";

class SlipFinder {
  readonly #text: string;
  readonly #comments: readonly BabelNode[];
  readonly #ancestry: Ancestry;

  constructor({ text, comments }: ParsedModule, ancestry: Ancestry) {
    this.#text = text;
    this.#comments = comments;
    this.#ancestry = ancestry;
  }

  slipsAt(node: BabelNode): readonly Slip[] {
    if (node.type === "ObjectProperty" && memberKeyOf(node) === "durable")
      return this.#volatileFields(node);
    if (node.type === "ObjectProperty" && memberKeyOf(node) === "when")
      return this.#jointGuard(node);
    if (this.#ancestry.ownerOf(node) === undefined || this.#ancestry.mayEndLoop(node)) return [];

    switch (node.type) {
      case "IfStatement":
      case "ConditionalExpression":
        return this.#guards(node);
      case "LogicalExpression":
        return this.#ancestry.isPartOfCondition(node) || !isPredicate(node)
          ? []
          : this.#droppedConditions(node);
      case "BinaryExpression":
        return this.#comparisons(node);
      case "CallExpression":
        return this.#calls(node);
      case "ObjectExpression":
        return this.#updates(node);
      default:
        return [];
    }
  }

  #guards(branching: BabelNode): readonly Slip[] {
    const { test } = branching;
    const whole = weakeningsOf(branching).map((value) => this.#constant(test, value));
    return [...whole, ...this.#droppedConditions(test)];
  }

  #jointGuard({ value }: BabelNode): readonly Slip[] {
    const isExpression =
      value.type === "ArrowFunctionExpression" && value.body.type !== "BlockStatement";
    if (!isExpression) return [];
    // The conditions of a recognised predicate get their slips when that node is visited.
    const conditions = isPredicate(value.body) ? [] : this.#droppedConditions(value.body);
    return [this.#constant(value.body, true), ...conditions];
  }

  #droppedConditions(test: BabelNode): readonly Slip[] {
    return conditionsOf(test).map(({ node, neutral }) => this.#constant(node, neutral));
  }

  #constant(node: BabelNode, value: boolean): Slip {
    // An operand of `&&` or `||` may be used as a value, so it is kept if it is truthy or falsy as wanted.
    const mutated = `(value) => (Boolean(value) === ${value} ? value : ${value})`;
    const effect = `is always ${value}`;
    return { node, kind: "guard", code: this.#codeOf(node), effect, mutated, written: `${value}` };
  }

  #comparisons(node: BabelNode): readonly Slip[] {
    const { operator, left, right } = node;
    const slips: Slip[] = [];
    const other = OFF_BY_ONE[operator];
    if (other !== undefined)
      slips.push({
        node,
        kind: "comparison",
        code: this.#codeOf(node),
        effect: `has ${other} for ${operator}`,
        correct: `(left, right) => left ${operator} right`,
        mutated: `(left, right) => left ${other} right`,
        written: this.#withOperator(node, other),
        takesOperands: true,
      });

    const isComparison = other !== undefined || operator === "===" || operator === "!==";
    const count = isComparison ? (countIn(left) ?? countIn(right)) : undefined;
    // A comparison with 0 or 1 only asks whether a collection is empty.
    const isEmptinessTest = [left, right].some(({ value }) => value === 0 || value === 1);
    if (count !== undefined && !isEmptinessTest)
      slips.push(
        this.#shortQuorum(node, count, "(count) => count + 1", `(${this.#codeOf(count)} + 1)`),
      );
    else if (other !== undefined) slips.push(...this.#shiftedLimit(node));
    return slips;
  }

  /** A swapped operator moves a limit by one. This slip moves it the other way, as to `tries >= 2` from 3. */
  #shiftedLimit(comparison: BabelNode): readonly Slip[] {
    const { operator, left, right } = comparison;
    const limit: BabelNode | undefined = [right, left].find(isLimit);
    if (limit === undefined) return [];

    const sign = [">=", "<"].includes(operator) === (limit === right) ? "-" : "+";
    const effect = `has ${this.#codeOf(limit)} ${sign} 1 for ${this.#codeOf(limit)}`;
    const mutated = `(limit) => (typeof limit === "number" ? limit ${sign} 1 : limit)`;
    const written = `(${this.#codeOf(limit)} ${sign} 1)`;
    const code = this.#codeOf(comparison);
    return [{ node: limit, kind: "comparison", code, effect, mutated, written }];
  }

  #withOperator({ start, end, left, operator }: BabelNode, other: string): string {
    const rest = this.#text.slice(left.end, end).replace(operator, other);
    return this.#text.slice(start, left.end) + rest;
  }

  #calls(call: BabelNode): readonly Slip[] {
    const { callee, arguments: given } = call;
    const name = callee.name ?? callee.property?.name;
    if (name === "quorum" && given.length === 2)
      return [this.#shortQuorum(call, callee, SHORT_QUORUM, this.#shortQuorumCode(callee))];
    if (name === "atLeast" && given.length >= 2)
      return [
        this.#shortQuorum(
          call,
          given[0],
          "(size) => size - 1",
          `(${this.#codeOf(given[0])}) - 1`.replace(/^\(([\w.]+)\)/, "$1"),
        ),
      ];
    if (name === "to" && given.length >= 2) return [this.#forgottenSend(call)];
    if (name !== "become") return this.#unconditionalRequest(call);

    const sends: readonly BabelNode[] = given.slice(1);
    return sends.flatMap((send) => this.#otherSends(send));
  }

  /** Forgets a message that `become` gets other than from `to`, such as a request to a store. */
  #otherSends(send: BabelNode): readonly Slip[] {
    if (send.type === "ConditionalExpression")
      return [send.consequent, send.alternate].flatMap((branch) => this.#otherSends(branch));
    const node: BabelNode = send.type === "SpreadElement" ? send.argument : send;
    return this.#ancestry.mayCallTo(node) ? [] : [this.#forgottenSend(node, node !== send)];
  }

  #unconditionalRequest(call: BabelNode): readonly Slip[] {
    const mutated = withoutConditionOf(call);
    if (mutated === null) return [];
    const code = this.#codeOf(call.callee);
    return [{ node: call.callee.object, kind: "guard", code, effect: "has no condition", mutated }];
  }

  #shortQuorum(test: BabelNode, node: BabelNode, mutated: string, written: string): Slip {
    const code = this.#codeOf(test);
    return { node, kind: "quorum", code, effect: "is one short", mutated, written };
  }

  #shortQuorumCode(callee: BabelNode): string {
    return `((some, all) => all.some((extra) => ${this.#codeOf(callee)}([...some, extra], all)))`;
  }

  /** @param isList whether the expression is spread, and so lists several messages. */
  #forgottenSend(node: BabelNode, isList = false): Slip {
    const tag = node.callee?.name === "to" ? constantStringOf(node.arguments[1]) : null;
    const call = this.#codeOf(node);
    const names = tag === null ? { code: call } : { code: tag, call };
    const [receivers] = tag === null ? [] : node.arguments;
    const written = isList
      ? "[]"
      : receivers
        ? `to([]${this.#text.slice(receivers.end, node.end)}`
        : `{ ...${call}, to: [] }`;
    return { node, kind: "send", ...names, effect: "is not sent", mutated: UNSENT, written };
  }

  #updates(object: BabelNode): readonly Slip[] {
    const previous = this.#previousStateOf(object);
    if (previous === null) return [];

    const members: readonly BabelNode[] = object.properties;
    return members.flatMap((member): readonly Slip[] => {
      const field = member.type === "ObjectProperty" ? memberKeyOf(member) : null;
      if (field === null) return [];
      const { value, shorthand } = member;
      if (value.property?.name === field && this.#codeOf(value.object) === previous.code) return [];
      if (shorthand && this.#ancestry.isFieldOfState(value)) return [];

      return [
        {
          node: value,
          kind: "update",
          code: this.#codeOf(member),
          effect: "is left out",
          field,
          isReset: /^(?:empty|\[\]|new (?:Set|Map)\b.*\(\))$/.test(this.#codeOf(value)),
          mutated: `() => (${previous.code})?.[${JSON.stringify(field)}]`,
          isShorthand: shorthand,
          ...(previous.arrow
            ? { needsStateOf: previous.arrow }
            : { written: `${previous.code}.${field}` }),
        },
      ];
    });
  }

  /** Returns the code for the record that an object literal updates; null if it updates none. */
  #previousStateOf(object: BabelNode): { code: string; arrow?: BabelNode } | null {
    const [first] = object.properties;
    if (first?.type === "SpreadElement") {
      const code = this.#text.slice(first.argument.start, first.argument.end);
      // The spread of a constant, such as `INITIAL`, starts a state afresh.
      if (!/^[A-Z]/.test(code)) return /\n|\/\//.test(code) ? null : { code };
    }

    const rule = this.#ancestry.isNextState(object) ? this.#ancestry.ruleFunctionOf(object) : null;
    if (rule === null) return null;
    const name: string | undefined = rule.params[0]?.name;
    if (name !== undefined) return { code: name };
    const isArrow = rule.type === "ArrowFunctionExpression";
    return isArrow ? { code: STATE_ARGUMENT, arrow: rule } : { code: "arguments[0]" };
  }

  #volatileFields(member: BabelNode): readonly Slip[] {
    const elements: readonly BabelNode[] = withoutTypes(member.value).elements ?? [];
    const without = (field: string): readonly string[] =>
      elements
        .filter((element) => constantStringOf(element) !== field)
        .map((element) => this.#codeOf(element));
    return elements
      .flatMap((element) => constantStringOf(element) ?? [])
      .map((field) => ({
        written: `[${without(field).join(", ")}]`,
        node: member.value,
        kind: "durable",
        code: field,
        effect: "is not durable",
        field,
        mutated: `(fields) => fields.filter((name) => name !== ${JSON.stringify(field)})`,
      }));
  }

  /** Returns the source of a node on one line, without its comments. */
  #codeOf({ start, end }: BabelNode): string {
    const inside = this.#comments.filter((comment) => comment.start > start && comment.end < end);
    const starts = [start, ...inside.map((comment) => comment.end)];
    const parts = starts.map((from, at) => this.#text.slice(from, inside[at]?.start ?? end));
    return parts.join(" ").replaceAll(/\s+/g, " ");
  }
}
