/**
 * Types for the subset of Babel's syntax tree that analyses of model code support, and helpers
 * that walk a tree. A parsed function may contain other node types, so a switch needs a default.
 */

export interface TextPosition {
  readonly line: number;
  readonly column: number;
}

type NodeOf<Fields> = {
  [Type in keyof Fields]: Readonly<
    { type: Type; start: number; end: number; loc: { start: TextPosition } } & Fields[Type]
  >;
}[keyof Fields];

interface Callable {
  params: readonly PatternNode[];
  body: Expression | BlockNode;
  id?: Identifier | null;
  async: boolean;
  generator: boolean;
}

interface Access {
  object: Expression;
  property: Expression;
  computed: boolean;
  optional?: boolean;
}

interface Invocation {
  callee: Expression;
  arguments: readonly (Expression | Spread)[];
  optional?: boolean;
}

interface Operation {
  operator: string;
  left: Expression;
  right: Expression;
}

interface Keyed {
  key: Expression;
  computed: boolean;
}

export type Identifier = NodeOf<{ Identifier: { name: string } }>;
export type Spread = NodeOf<{ SpreadElement: { argument: Expression } }>;
export type Member = NodeOf<{ MemberExpression: Access; OptionalMemberExpression: Access }>;
export type CallNode = NodeOf<{ CallExpression: Invocation; OptionalCallExpression: Invocation }>;
export type BlockNode = NodeOf<{ BlockStatement: { body: readonly StatementNode[] } }>;

export type Declaration = NodeOf<{
  VariableDeclaration: {
    kind: string;
    declarations: readonly { readonly id: PatternNode; readonly init: Expression | null }[];
  };
}>;

export type FunctionNode = NodeOf<{
  ArrowFunctionExpression: Callable;
  FunctionExpression: Callable;
  FunctionDeclaration: Callable;
  ObjectMethod: Callable & Keyed & { kind: string };
  ClassMethod: Callable & { kind: string };
}>;

export type Expression =
  | Identifier
  | Member
  | CallNode
  | Extract<FunctionNode, { type: `${string}Expression` }>
  | NodeOf<{
      NumericLiteral: { value: number };
      StringLiteral: { value: string };
      BigIntLiteral: { value: string };
      BooleanLiteral: { value: boolean };
      NullLiteral: object;
      RegExpLiteral: { pattern: string; flags: string };
      ThisExpression: object;
      TemplateLiteral: {
        quasis: readonly { readonly value: { readonly cooked: string } }[];
        expressions: readonly Expression[];
      };
      ArrayExpression: { elements: readonly (Expression | Spread)[] };
      ObjectExpression: {
        properties: readonly (
          | Spread
          | Extract<FunctionNode, { type: "ObjectMethod" }>
          | NodeOf<{ ObjectProperty: Keyed & { value: Expression } }>
        )[];
      };
      NewExpression: Invocation;
      UnaryExpression: { operator: string; argument: Expression };
      UpdateExpression: { operator: string; prefix: boolean; argument: Identifier | Member };
      BinaryExpression: Operation;
      LogicalExpression: Operation;
      AssignmentExpression: { operator: string; left: PatternNode; right: Expression };
      ConditionalExpression: { test: Expression; consequent: Expression; alternate: Expression };
      SequenceExpression: { expressions: readonly Expression[] };
    }>;

type Rest = NodeOf<{ RestElement: { argument: Identifier } }>;

export type PatternNode =
  | Identifier
  | Member
  | Rest
  | NodeOf<{
      AssignmentPattern: { left: PatternNode; right: Expression };
      ArrayPattern: { elements: readonly (PatternNode | null)[] };
      ObjectPattern: {
        properties: readonly (Rest | NodeOf<{ ObjectProperty: Keyed & { value: PatternNode } }>)[];
      };
    }>;

export type StatementNode =
  | BlockNode
  | Declaration
  | Extract<FunctionNode, { type: "FunctionDeclaration" }>
  | NodeOf<{
      EmptyStatement: object;
      ExpressionStatement: { expression: Expression };
      ReturnStatement: { argument: Expression | null };
      BreakStatement: object;
      ThrowStatement: object;
      ContinueStatement: object;
      IfStatement: { test: Expression; consequent: StatementNode; alternate: StatementNode | null };
      SwitchStatement: {
        discriminant: Expression;
        cases: readonly {
          readonly test: Expression | null;
          readonly consequent: readonly StatementNode[];
        }[];
      };
      ForOfStatement: { left: Declaration | PatternNode; right: Expression; body: StatementNode };
      ForInStatement: { left: Declaration | PatternNode; right: Expression; body: StatementNode };
      TryStatement: { block: BlockNode; finalizer: BlockNode | null };
      WhileStatement: { test: Expression; body: StatementNode };
      ForStatement: {
        init: Declaration | Expression | null;
        test: Expression | null;
        update: Expression | null;
        body: StatementNode;
      };
    }>;

export type SyntaxNode =
  | Expression
  | StatementNode
  | PatternNode
  | FunctionNode
  | NodeOf<{ CatchClause: { param: PatternNode | null } }>;

export interface FunctionSource {
  /** The syntax tree of the function or, for a class, of its constructor. */
  readonly node: FunctionNode;
  /** The parsed text, to which the positions in the tree refer. */
  readonly text: string;
  /**
   * The values of the closure variables that the function's source mentions. Globals are left out.
   */
  readonly variables: ReadonlyMap<string, unknown>;
}

export const isFunctionNode = (node: object): node is FunctionNode => "params" in node;

/** Returns a call's callee, without the `(0, module.name)` that transpilers wrap around imports. */
export const calleeOf = ({ callee }: Invocation): Expression =>
  callee.type === "SequenceExpression" ? callee.expressions.at(-1)! : callee;

/** The name `b` of `a.b`, `a["b"]` or `{ b: c }`; null if it is computed, and for other nodes. */
export const memberNameOf = (node: object): string | null => {
  const { property, key = property, computed } = node as Partial<Access & Keyed>;
  if (key?.type === "StringLiteral") return key.value;
  return key?.type === "Identifier" && !computed ? key.name : null;
};

/** The variables and fields on the left of an assignment: `a` and `b.c` in `[a, b.c] = pair`. */
export const targetsIn = (pattern: PatternNode | null): readonly (Identifier | Member)[] => {
  if (pattern === null) return [];
  if (pattern.type === "RestElement") return targetsIn(pattern.argument);
  if (pattern.type === "AssignmentPattern") return targetsIn(pattern.left);
  if (pattern.type === "ArrayPattern") return pattern.elements.flatMap(targetsIn);
  if (pattern.type !== "ObjectPattern") return [pattern];
  return pattern.properties.flatMap((field) => targetsIn("value" in field ? field.value : field));
};

export const identifiersIn = (pattern: PatternNode | null): readonly Identifier[] =>
  targetsIn(pattern).filter((target) => target.type === "Identifier");

/** The names that some statements declare with one of the keywords `kinds`, such as `const`. */
export const namesDeclaredBy = (
  nodes: readonly SyntaxNode[],
  ...kinds: string[]
): readonly string[] =>
  nodes.flatMap((node) =>
    node.type === "VariableDeclaration" && kinds.includes(node.kind)
      ? node.declarations.flatMap(({ id }) => identifiersIn(id)).map(({ name }) => name)
      : [],
  );

export const childrenOf = (node: object): readonly SyntaxNode[] =>
  Object.values(node)
    .flat()
    .filter((child): child is SyntaxNode => typeof Object(child).type === "string");

/**
 * Lists all descendants of a syntax node. A descendant for which `isEntered` is false is listed,
 * but its children are not.
 */
export const descendantsOf = (
  node: object,
  isEntered: (inner: SyntaxNode) => boolean = () => true,
): readonly SyntaxNode[] =>
  childrenOf(node).flatMap((child) => [
    child,
    ...(isEntered(child) ? descendantsOf(child, isEntered) : []),
  ]);
