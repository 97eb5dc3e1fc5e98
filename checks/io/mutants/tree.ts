/** Says where a node of a model's syntax tree stands: in which function, rule or condition. */
import { type BabelNode, memberKeyOf, type ParsedModule } from "../../base/host/syntax.ts";

const isFunction = ({ type }: BabelNode): boolean =>
  /Function(?:Expression|Declaration)$|Method$/.test(type);

export const isJunction = ({ type, operator }: BabelNode): boolean =>
  type === "LogicalExpression" && operator !== "??";

export const isNegation = ({ type, operator }: BabelNode): boolean =>
  type === "UnaryExpression" && operator === "!";

const isCast = ({ type }: BabelNode): boolean => /^TS(?:As|Satisfies)Expression$/.test(type);

export const withoutTypes = (node: BabelNode): BabelNode =>
  isCast(node) ? withoutTypes(node.expression) : node;

/** The name that a member, a variable or a function declares; null for any other node. */
const nameOf = (node: BabelNode): string | null =>
  /^Object(?:Property|Method)$/.test(node.type) ? memberKeyOf(node) : (node.id?.name ?? null);

export class Ancestry {
  readonly #nodes: readonly BabelNode[];
  readonly #parents = new Map<BabelNode, BabelNode>();
  /** The names under which the module declares rules: tags, and `onVote` in `{ Vote: onVote }`. */
  readonly #ruleNames: ReadonlySet<string | null>;
  /** The variables that the module passes to `become` as the next state. */
  readonly #stateNames: ReadonlySet<string>;

  /** @param tags the names of the model's rules, such as `Prepare`. */
  constructor({ nodes }: ParsedModule, tags: readonly string[]) {
    this.#nodes = nodes;
    for (const node of nodes)
      for (const child of Object.values(node).flat())
        if (child?.type !== undefined) this.#parents.set(child, node);

    const aliases = nodes
      .filter((node) => node.type === "ObjectProperty" && tags.includes(memberKeyOf(node) ?? ""))
      .flatMap(({ value }): readonly string[] => value.name ?? []);
    this.#ruleNames = new Set([...tags, ...aliases]);
    const outcomes = nodes.filter(({ callee }) => callee?.name === "become");
    this.#stateNames = new Set(outcomes.flatMap((call) => call.arguments[0]?.name ?? []));
  }

  /** Lists the nodes around a node, the innermost first. */
  #ancestorsOf(node: BabelNode): readonly BabelNode[] {
    const parent = this.#parents.get(node);
    return parent === undefined ? [] : [parent, ...this.#ancestorsOf(parent)];
  }

  /** Returns the innermost function around a node. */
  ownerOf(node: BabelNode): BabelNode | undefined {
    return this.#ancestorsOf(node).find(isFunction);
  }

  /**
   * Whether a node may decide when a loop ends, so that its slip could give an endless loop. That is all
   * of a `while` loop, and the head of a `for` loop that has a test.
   */
  mayEndLoop(node: BabelNode): boolean {
    return this.#ancestorsOf(node).some(({ type, test, body }) =>
      type === "ForStatement" ? !test || node.start < body.start : type.endsWith("WhileStatement"),
    );
  }

  /** Whether a node is the test of an `if` or `?:`, or an operand of `&&` or `||`, even if negated. */
  isPartOfCondition(node: BabelNode): boolean {
    const parent = this.#parents.get(node)!;
    if (isNegation(parent)) return this.isPartOfCondition(parent);
    return parent.test === node || isJunction(parent);
  }

  /** Whether a node may be the first argument of `become`. */
  isNextState(node: BabelNode): boolean {
    const parent = this.#parents.get(node)!;
    if (isCast(parent) || parent.type === "ConditionalExpression") return this.isNextState(parent);
    if (parent.type === "VariableDeclarator") return this.#stateNames.has(parent.id.name);
    return parent.callee?.name === "become" && parent.arguments[0] === node;
  }

  /** Returns the rule around a node, whose first argument is a node's state; null in a helper. */
  ruleFunctionOf(node: BabelNode): BabelNode | null {
    const ancestors = this.#ancestorsOf(node);
    const declared = ancestors.findIndex((ancestor) => this.#ruleNames.has(nameOf(ancestor)));
    return ancestors.slice(0, declared + 1).findLast(isFunction) ?? null;
  }

  /** Whether a variable is an unchanged field of the state, as `term` is in `({ term }) => ...`. */
  isFieldOfState(variable: BabelNode): boolean {
    const rule = this.ruleFunctionOf(variable);
    const fields: readonly BabelNode[] = rule?.params[0]?.properties ?? [];
    return (
      fields.some(({ shorthand, value }) => shorthand && value.name === variable.name) &&
      !this.#nodesIn(rule).some(({ id, left, type }) =>
        type === "AssignmentExpression" ? left.name === variable.name : id?.name === variable.name,
      )
    );
  }

  /** Whether an expression has a call of `to`, or is a local variable that is initialised with one. */
  mayCallTo(expression: BabelNode): boolean {
    const declarator = this.#nodesIn(this.ownerOf(expression)).find(
      ({ type, id }) => type === "VariableDeclarator" && id.name && id.name === expression.name,
    );
    return this.#nodesIn(declarator ?? expression).some(
      ({ callee }) => (callee?.name ?? callee?.property?.name) === "to",
    );
  }

  #nodesIn(outer: BabelNode | null | undefined): readonly BabelNode[] {
    return outer
      ? this.#nodes.filter(({ start, end }) => start >= outer.start && end <= outer.end)
      : [];
  }

  /** Names all declarations around a node, the outermost first, as in `server.Acquire`. */
  pathTo(node: BabelNode): string {
    const names = this.#ancestorsOf(node).flatMap((ancestor) => nameOf(ancestor) ?? []);
    return names.toReversed().join(".");
  }

  /** Names the rule around a node, or else the helper, or else the role of a durable field. */
  nameAround(node: BabelNode): string | null {
    const ancestors = this.#ancestorsOf(node);
    const isHelper = (ancestor: BabelNode): boolean =>
      isFunction(ancestor.init ?? ancestor.value ?? ancestor);
    const named = ancestors.filter((ancestor) => nameOf(ancestor) !== null);
    const declaration =
      named.find((ancestor) => this.#ruleNames.has(nameOf(ancestor))) ??
      named.find(isHelper) ??
      named[1];
    return declaration === undefined ? null : nameOf(declaration);
  }
}
