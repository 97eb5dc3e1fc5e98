/** Reads the exports of the built package, with their members and comments, through TypeDoc. */
import { join } from "node:path";
import {
  Application,
  Converter,
  ReferenceReflection,
  ReflectionKind,
  TSConfigReader,
  type Comment,
  type CommentDisplayPart,
  type DeclarationReflection,
} from "typedoc";
import ts from "typescript";
import type { EntryPoint } from "./entry-points.ts";
import { DIST, withProject } from "./scratch.ts";
import { signatureOf, type Signature } from "./signatures.ts";

/** An export, or a member of one. All prose is Markdown. */
export interface Item extends Signature {
  readonly name: string;
  readonly declaration: ts.Declaration | undefined;
  readonly isType: boolean;
  readonly isOptional: boolean;
  readonly summary: string;
  readonly tags: readonly Tag[];
  /** Without those that it inherits from an export that its signature names. */
  readonly members: readonly Item[];
  /** The export that describes it, if this is a second place to import it from. */
  readonly sameAs?: { readonly module: string; readonly name: string };
}

interface Tag {
  /** Such as `@example`. */
  readonly tag: string;
  readonly text: string;
}

export interface Module extends EntryPoint {
  readonly items: readonly Item[];
}

export const textsOf = ({ tags }: Item, wanted: string): readonly string[] =>
  tags.filter(({ tag }) => tag === wanted).map(({ text }) => text);

const sourceOf = ({ name, inferred = {} }: EntryPoint): string =>
  [
    `/** @module ${name} */`,
    `export * from "${name}";`,
    ...Object.entries(inferred).map(
      ([from, types]) => `export type { ${types.join(", ")} } from "${from.replace("./", DIST)}";`,
    ),
  ].join("\n");

/** What the compiler knows of a reflection. */
interface Origin {
  readonly declaration: ts.Declaration | undefined;
  readonly signature: () => Signature;
}

export function readModules(entryPoints: readonly EntryPoint[]): Promise<readonly Module[]> {
  // TypeDoc describes a shared export in the first file that has it.
  const files = new Map(entryPoints.map((entry, at) => [`${100 + at}.ts`, sourceOf(entry)]));
  return withProject(files, async (folder) => {
    const application = await Application.bootstrap(
      {
        entryPoints: [...files.keys()].map((name) => join(folder, name).replaceAll("\\", "/")),
        tsconfig: join(folder, "tsconfig.json"),
        alwaysCreateEntryPointModule: true,
        excludeExternals: true,
        disableSources: true,
        readme: "none",
        sort: ["source-order"],
        jsDocCompatibility: { exampleTag: false },
        logLevel: "Error",
      },
      [new TSConfigReader()],
    );
    const origins = recordOrigins(application.converter);
    const project = await application.convert();
    if (project === undefined) throw new Error("TypeDoc could not read the declarations");

    const all = project.children!.flatMap(({ children = [] }) => children);
    const described = new Map(
      all.map((reflection) => [origins.get(reflection)?.declaration, reflection]),
    );
    return entryPoints.map((entry) => {
      const { children = [] } = project.children!.find(({ name }) => name === entry.name)!;
      // A namespace only has the types of the value of the same name, which has its own entry.
      const listed = children.filter((child) => !child.kindOf(ReflectionKind.Namespace));
      return { ...entry, items: listed.map((child) => itemOf(child, origins, described)) };
    });
  });
}

type Origins = ReadonlyMap<DeclarationReflection, Origin>;

function recordOrigins(converter: Converter): Origins {
  const origins = new Map<DeclarationReflection, Origin>();
  converter.on(Converter.EVENT_CREATE_DECLARATION, (context, reflection) => {
    const symbol = context.getSymbolFromReflection(reflection);
    if (symbol === undefined) return;
    const { checker } = context;
    const declaration = reflection.kindOf(TYPES)
      ? symbol.declarations?.findLast((node) => !ts.isVariableDeclaration(node))
      : (symbol.valueDeclaration ?? symbol.declarations?.[0]);
    const signature = () => signatureOf(reflection.name, symbol, declaration, checker);
    origins.set(reflection, { declaration, signature });
  });
  return origins;
}

const TYPES = [ReflectionKind.Interface, ReflectionKind.TypeAlias];

/** @param described the exports, by their declarations. */
function itemOf(
  reflection: DeclarationReflection,
  origins: Origins,
  described: ReadonlyMap<ts.Node | undefined, DeclarationReflection>,
): Item {
  const { name, flags, children = [] } = reflection;
  if (reflection instanceof ReferenceReflection) {
    const target = reflection.getTargetReflectionDeep() as DeclarationReflection;
    const sameAs = { module: target.parent!.name, name: target.name };
    return { ...itemOf(target, origins, described), name, members: [], sameAs };
  }

  const origin = origins.get(reflection)!;
  const { declaration } = origin;
  const signature = origin.signature();
  // A selection of fields is short, and its signature may not name them.
  const bases = signature.code.includes("Pick<") ? [] : signature.mentions;
  const inherited = new Set(
    bases
      .filter((base) => base !== declaration)
      .flatMap((base) => described.get(base)?.children ?? [])
      .map((member) => origins.get(member)?.declaration),
  );
  // Private fields, symbols and phantom types such as `~state` are not for users.
  const isListed = (child: DeclarationReflection): boolean =>
    !child.kindOf(ReflectionKind.Constructor) &&
    !/^[#[~]/.test(child.name) &&
    !inherited.has(origins.get(child)?.declaration);
  const members = reflection.kindOf(ReflectionKind.TypeAlias) ? [] : children.filter(isListed);
  return {
    name,
    declaration,
    ...signature,
    ...proseOf(reflection),
    isType: reflection.kindOf(TYPES),
    isOptional: flags.isOptional,
    members: members.map((child) => itemOf(child, origins, described)),
  };
}

/** TypeDoc spreads a function's comment over its declaration, its overloads and their parameters. */
function proseOf(reflection: DeclarationReflection): Pick<Item, "summary" | "tags"> {
  const callable =
    reflection.type?.type === "reflection" ? reflection.type.declaration : reflection;
  const signatures = callable.getNonIndexSignatures();
  const comments: Comment[] = [reflection, ...signatures].flatMap(({ comment }) => comment ?? []);
  const summaries = new Set(comments.map(({ summary }) => markdownOf(summary)).filter(Boolean));

  const parameters = signatures
    .flatMap((signature) => signature.parameters ?? [])
    .flatMap(({ name, comment }) =>
      comment ? [{ tag: "@param", name, content: comment.summary }] : [],
    );
  const tags = [...parameters, ...comments.flatMap(({ blockTags }) => blockTags)].map(
    ({ tag, name, content }) => ({
      tag,
      text: (tag === "@param" ? `\`${name}\`: ` : "") + markdownOf(content),
    }),
  );
  const distinct = new Map(tags.map((tag) => [tag.tag + tag.text, tag]));
  return { summary: [...summaries].join("\n\n"), tags: [...distinct.values()] };
}

/** A `{@link name}` becomes code. */
const markdownOf = (parts: readonly CommentDisplayPart[]): string =>
  parts
    .map(({ kind, text }) => (kind === "inline-tag" ? `\`${text.trim()}\`` : text))
    .join("")
    .trim();
