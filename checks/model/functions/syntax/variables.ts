/** Scope analysis: finds the declaration to which each name in a function's source refers. */
import {
  childrenOf,
  descendantsOf,
  type Expression,
  type FunctionNode,
  type Identifier,
  identifiersIn,
  isFunctionNode,
  type PatternNode,
  type SyntaxNode,
} from "./tree.ts";

/** A variable or parameter that is declared within the source. */
export interface LocalVariable {
  /** The innermost function around the declaration. Each of its calls has its own variable. */
  readonly owner: FunctionNode;
  /** The `value` of `const name = value`; null for any other form of declaration. */
  readonly init: Expression | null;
  isReassigned: boolean;
}

type Names = ReadonlyMap<string, LocalVariable>;

/**
 * Returns what a piece of syntax writes to: the `x` of `x = 1`, `x++` or `for (x of list)`. Returns
 * null for all other syntax, including a declaration such as `let x = 1`.
 */
export const assignmentTargetOf = (node: SyntaxNode): PatternNode | null => {
  if (node.type === "UpdateExpression") return node.argument;
  if (node.type === "AssignmentExpression") return node.left;
  if (node.type !== "ForOfStatement" && node.type !== "ForInStatement") return null;
  return node.left.type === "VariableDeclaration" ? null : node.left;
};

export class SourceVariables {
  /** The names that refer to the closure or to a global. */
  readonly free = new Set<Identifier>();
  readonly #locals = new Map<SyntaxNode, LocalVariable>();
  readonly #parents = new Map<SyntaxNode, SyntaxNode>();

  constructor(root: FunctionNode) {
    this.#visit(root, root, new Map());
  }

  localOf(node: SyntaxNode): LocalVariable | undefined {
    return this.#locals.get(node);
  }

  parentOf(node: SyntaxNode): SyntaxNode {
    return this.#parents.get(node)!;
  }

  functionAround(node: SyntaxNode): FunctionNode {
    const parent = this.parentOf(node);
    return isFunctionNode(parent) ? parent : this.functionAround(parent);
  }

  #visit(node: SyntaxNode, around: FunctionNode, outer: Names): void {
    if (node.type === "Identifier") {
      const local = outer.get(node.name);
      if (local === undefined) this.free.add(node);
      else this.#locals.set(node, local);
      return;
    }

    const owner = isFunctionNode(node) ? node : around;
    const declared = declaredBy(node, owner);
    const names = declared.size === 0 ? outer : new Map([...outer, ...declared]);
    for (const child of childrenOf(node)) {
      this.#parents.set(child, node);
      if (!isLabelOf(node, child)) this.#visit(child, owner, names);
    }

    for (const name of identifiersIn(assignmentTargetOf(node))) {
      const local = this.#locals.get(name);
      if (local !== undefined) local.isReassigned = true;
    }
  }
}

/** Whether a child only labels something, as `b` does in `a.b` and in `{ b: 1 }`. */
const isLabelOf = (node: SyntaxNode, child: SyntaxNode): boolean =>
  Reflect.get(node, "computed") !== true &&
  ["key", "property", "label"].some((field) => Reflect.get(node, field) === child);

/** The variables whose scope is this node. */
const declaredBy = (node: SyntaxNode, owner: FunctionNode): Names => {
  const names = new Map<string, LocalVariable>();
  const declare = (pattern: PatternNode | null, value: Expression | null = null): void => {
    const init = pattern?.type === "Identifier" ? value : null;
    for (const { name } of identifiersIn(pattern))
      names.set(name, { owner, init, isReassigned: names.has(name) });
  };

  const isFunction = isFunctionNode(node);
  if (isFunction) for (const parameter of node.params) declare(parameter);
  if (node.type === "FunctionExpression") declare(node.id ?? null);
  if (node.type === "CatchClause") declare(node.param);

  for (const statement of statementsIn(node)) {
    if (statement.type === "FunctionDeclaration" && !isFunction) declare(statement.id!);
    if (statement.type === "VariableDeclaration" && (statement.kind === "var") === isFunction)
      for (const { id, init } of statement.declarations) declare(id, init);
  }
  return names;
};

const statementsIn = (node: SyntaxNode): readonly SyntaxNode[] => {
  if (isFunctionNode(node)) return descendantsOf(node, (inner) => !isFunctionNode(inner));
  if (node.type === "SwitchStatement") return node.cases.flatMap(({ consequent }) => consequent);
  return "consequent" in node ? [] : childrenOf(node);
};
