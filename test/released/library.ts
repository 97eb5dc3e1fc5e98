/** The package's entry points: their exported values and types, and the members of those types. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createFileSystemLayer } from "typescript/fs";
import { API, type Checker, SymbolFlags, type Type } from "typescript/sync";
import { loadBuilt, loadCatalogue } from "./checkout.ts";
import { type Fact, factsAbout } from "./surface.ts";

/** The modules of `impl` that `docs/reference/library.md` names besides the implementations. */
const SUPPORTED =
  "core codec runtime trace replicated sessions key-value key-value-api bank bank-api".split(" ");

interface EntryPoint {
  readonly specifier: string;
  /** The paths of its declarations and of its code, from the package's root. */
  readonly types: string;
  readonly code: string;
}

type ExportMap = Readonly<Record<string, string | { types: string; default: string }>>;

export const libraryFacts = (root: string): readonly Fact[] => {
  const manifest: { exports: ExportMap; bin: object } = JSON.parse(
    readFileSync(join(root, "package.json"), "utf8"),
  );
  const conditions = Object.entries(manifest.exports).flatMap(([path, target]) =>
    factsAbout(`package ${path}`, typeof target === "string" ? ["default"] : Object.keys(target)),
  );
  const entryPoints = entryPointsOf(root, manifest.exports);
  const values = entryPoints.flatMap(({ specifier, code }) => {
    const names = Object.keys(loadBuilt(root, code)).filter((name) => name !== "__esModule");
    return factsAbout(`import ${specifier}`, names);
  });

  const programs = factsAbout("package bin", Object.keys(manifest.bin));
  return [...programs, ...conditions, ...values, ...typeFacts(root, entryPoints)];
};

const entryPointsOf = (root: string, exports: ExportMap): readonly EntryPoint[] => {
  const models = loadCatalogue(root).map(({ name }) => name);
  const namesByPattern: Readonly<Record<string, readonly string[]>> = {
    "./models/*": models,
    "./impl/*": [...implementationsIn(root), ...SUPPORTED],
  };
  const entryPoints = Object.entries(exports).flatMap(([path, target]) =>
    typeof target === "string"
      ? []
      : (namesByPattern[path] ?? [""]).map((name) => ({
          specifier: path.replace(".", "strategos").replace("*", name),
          types: target.types.replace("*", name),
          code: target.default.replace("*", name),
        })),
  );
  return entryPoints.filter(({ code }) => existsSync(join(root, code)));
};

/** An implementation is a module with a default export. */
const implementationsIn = (root: string): readonly string[] =>
  readdirSync(join(root, "dist/impl"))
    .filter((name) => name.endsWith(".d.ts"))
    .filter((name) =>
      readFileSync(join(root, "dist/impl", name), "utf8").includes("export { default }"),
    )
    .map((name) => name.replace(".d.ts", ""));

const typeFacts = (root: string, entryPoints: readonly EntryPoint[]): readonly Fact[] => {
  // The compiler reads this file from memory, so nothing is written to the checkout.
  const configFile = join(root, "tsconfig.surface.json");
  const config = JSON.stringify({
    compilerOptions: { module: "nodenext", strict: true },
    files: entryPoints.map(({ types }) => types),
  });
  const fileSystem = createFileSystemLayer([[configFile, config]]);
  const compiler = new API({ cwd: root });
  try {
    const [project] = compiler
      .createSnapshot({ openProjects: [configFile], fileSystem })
      .getProjects();
    const { checker, program } = project!;
    return entryPoints.flatMap(({ specifier, types }) => {
      const module = checker.getSymbolAtLocation(program.getSourceFile(join(root, types))!)!;
      return checker.getExportsOfModule(module).flatMap((exported): readonly Fact[] => {
        const isAlias = (exported.flags & SymbolFlags.Alias) !== 0;
        const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
        if ((symbol.flags & SymbolFlags.Type) === 0) return [];

        // The members of a model's states change with its rules.
        const members = specifier.startsWith("strategos/models/")
          ? []
          : membersOf(checker, checker.getDeclaredTypeOfSymbol(symbol));
        return [
          [`import type ${specifier}`, exported.name],
          ...factsAbout(`type ${exported.name} of ${specifier}`, members),
        ];
      });
    });
  } finally {
    compiler.close();
  }
};

/** The fields of an object type, the value of a literal type, or these for each part of a union. */
const membersOf = (checker: Checker, type: Type): readonly string[] => {
  if (type.isUnionType()) return type.getTypes().flatMap((part) => membersOf(checker, part));
  if (type.isStringLiteralType()) return [JSON.stringify(type.value).replaceAll(" ", "_")];

  const isRecord = type.isObjectType() || type.isIntersectionType();
  if (!isRecord || checker.isArrayLikeType(type)) return [];
  // The compiler makes up the names of symbols and of private fields.
  const names = checker.getPropertiesOfType(type).map(({ name }) => name);
  return names.filter((name) => /^[a-z]\w*$/i.test(name));
};
