/** The parts of Babel's API that our plugins use. jiti ships Babel without its types. */
import type { BabelNode } from "../../base/host/syntax.ts";

type Visit = (path: AstPath) => void;

export interface AstPath {
  readonly node: BabelNode;
  readonly traverse: (visitor: Record<string, Visit | { readonly exit: Visit }>) => void;
  readonly replaceWith: (node: BabelNode) => void;
  readonly getFunctionParent: () => AstPath | null;
}

/**
 * A Babel plugin. Babel calls each plugin function only once and caches the visitor, so a plugin
 * with state about one file must be a new function for each file.
 */
export type Plugin = (api: { readonly types: BabelNode }) => {
  readonly pre?: (file: { readonly path: AstPath }) => void;
  readonly visitor: { readonly Program: Partial<Record<"enter" | "exit", Visit>> };
};
