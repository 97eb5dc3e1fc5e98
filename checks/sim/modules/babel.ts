/** The parts of Babel's API that our plugins use. jiti ships Babel without its types. */

/** A node of the syntax tree, or the collection of their builders and tests. */
// oxlint-disable-next-line no-explicit-any
export type AstNode = Record<string, any>;

type Visit = (path: AstPath) => void;

export interface AstPath {
  readonly node: AstNode;
  readonly traverse: (visitor: Record<string, Visit | { readonly exit: Visit }>) => void;
  readonly replaceWith: (node: AstNode) => void;
  readonly getFunctionParent: () => AstPath | null;
}

/** Babel calls a plugin once for each identity, so state for one file needs a new function. */
export type Plugin = (api: { readonly types: AstNode }) => {
  readonly visitor: { readonly Program: Partial<Record<"enter" | "exit", Visit>> };
};
