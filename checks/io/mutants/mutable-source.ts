/** Reads the files of a model, and evaluates them again with a slip. No file is changed or cached. */
import { readFileSync } from "node:fs";
import { dirname, join, relative, sep } from "node:path";
import type { Model } from "../../../models/language/protocol.ts";
import { cached, increase } from "../../base/collections.ts";
import { UsageError } from "../../base/errors.ts";
import { packageRoot, shownPath, withSlashes } from "../../base/host/paths.ts";
import { isOurs } from "../../base/host/stack.ts";
import { importsIn, type ParsedModule, parseModule } from "../../base/host/syntax.ts";
import { truncated } from "../../base/text.ts";
import { picked } from "../../base/values.ts";
import type { MutableSource, MutationSite } from "../../model/mutant.ts";
import { isModule } from "../loaders/load-model.ts";
import { resolverOf } from "../modules/resolve-imports.ts";
import { acceptancesIn } from "./acceptances.ts";
import { instrumented, type SiteSwitch, SWITCH_MODULE, textWithSlip } from "./instrument.ts";
import { distinctQuoteOf } from "./quotes.ts";
import { type Slip, slipsIn } from "./slips.ts";
import { Ancestry } from "./tree.ts";

/**
 * @param modules the result of `ownModulesOf` for the module that exports the model.
 * @param modelIn picks the model from the exports of that module.
 */
export const mutableSourceOf = async (
  { rules }: Model,
  modules: ReadonlyMap<string, ParsedModule>,
  modelIn: (exports: unknown) => Model,
): Promise<MutableSource> => {
  const file = [...modules.keys()].at(-1)!;
  const sites: MutationSite[] = [];
  const sources = new Map<string, string>();
  for (const [path, module] of modules) {
    const ancestry = new Ancestry(module, tagsOf(rules));
    const slips = slipsIn(module, ancestry);
    sources.set(path, instrumented(module.text, slips, sites.length));
    const prefix = path === file ? "" : `${withSlashes(relative(dirname(file), path))}:`;
    sites.push(...sitesOf(slips, { path, prefix, module, ancestry }));
  }

  const { evaluatorOf } = await import("../modules/module-loader.ts");
  const evaluate = evaluatorOf(sources);
  const modelWith = async (site: SiteSwitch): Promise<Model> =>
    modelIn(await evaluate({ [SWITCH_MODULE]: { site } }));
  return {
    sites,
    withSlip: (site) => {
      const active = sites.indexOf(site);
      return modelWith((index, correct, mutated, left, right) =>
        (index === active ? mutated : correct)(left, right),
      );
    },
    withSiteListener: (onSite) =>
      modelWith((index, correct, mutated, left, right) => {
        const value = correct(left, right);
        onSite(sites[index]!, mutated(left, right) !== value);
        return value;
      }),
  };
};

/** Lists the sites in the text of a model's file, each with the text of its mutant. */
export const mutantTextsOf = ({ rules }: Model, text: string) => {
  const module = parseModule(text);
  if (module === null) throw new UsageError("mutate cannot parse this text");
  const ancestry = new Ancestry(module, tagsOf(rules));
  const slips = slipsIn(module, ancestry);
  return sitesOf(slips, { path: "", prefix: "", module, ancestry }).map((site, at) => ({
    site,
    text: textWithSlip(text, slips[at]!),
  }));
};

const tagsOf = (rules: Model["rules"]): readonly string[] =>
  Object.values(rules).flatMap((table) => Object.keys(table));

interface SourceFile {
  readonly path: string;
  /** What the ids of its mutants begin with. */
  readonly prefix: string;
  readonly module: ParsedModule;
  readonly ancestry: Ancestry;
}

const MAX_CODE_LENGTH = 60;

const sitesOf = (
  slips: readonly Slip[],
  { path, prefix, module, ancestry }: SourceFile,
): readonly MutationSite[] => {
  const acceptancesOf = acceptancesIn(module);
  const letters = lettersBySlip(slips);
  const ruleOf = cached((slip: Slip) => ancestry.nameAround(slip.node));
  const slipsByRule = Map.groupBy(slips, ruleOf);
  return slips.map((slip) => ({
    id: `${prefix}${slip.node.loc.start.line}${letters.get(slip)!}`,
    source: `${shownPath(path)}:${slip.node.loc.start.line}`,
    rule: ruleOf(slip),
    kind: slip.kind,
    change: `${truncated(slip.code, MAX_CODE_LENGTH)} ${slip.effect}`,
    wholeChange: `${slip.code} ${slip.effect}`,
    within: prefix + ancestry.pathTo(slip.node),
    quote: distinctQuoteOf(slip, slipsByRule.get(ruleOf(slip))!),
    acceptances: acceptancesOf(slip, letters.get(slip)!),
    ...picked(slip, "field", "isReset"),
    owner: `${path}:${ancestry.ownerOf(slip.node)?.start}`,
  }));
};

/** Letters the slips of each line from left to right. */
const lettersBySlip = (slips: readonly Slip[]): ReadonlyMap<Slip, string> => {
  const counts = new Map<number, number>();
  const letters = new Map<Slip, string>();
  for (const slip of slips.toSorted((a, b) => a.node.start - b.node.start)) {
    const { line } = slip.node.loc.start;
    letters.set(slip, lettersOf(counts.get(line) ?? 0));
    increase(counts, line);
  }
  return letters;
};

/** Numbers from 0 as a, b, ..., z, za, zb, and so on. */
const lettersOf = (number: number): string =>
  "z".repeat(Math.floor(number / 26)) + String.fromCodePoint(97 + (number % 26));

const MODELS = join(packageRoot, "models") + sep;

/** Whether a file belongs to the user or the catalogue, and not to a package or the model language. */
const isOwn = (file: string): boolean =>
  file.startsWith(MODELS)
    ? !file.startsWith(join(MODELS, "language") + sep)
    : !isOurs(file) && !file.split(sep).includes("node_modules");

/** Parses a module and the user's modules that it imports. Each follows those that it imports. */
export const ownModulesOf = (entry: string): ReadonlyMap<string, ParsedModule> => {
  const modules = new Map<string, ParsedModule>();
  const visited = new Set<string>();
  const visit = (file: string): void => {
    if (visited.has(file)) return;
    visited.add(file);
    const module = parseModule(readFileSync(file, "utf8").replace(/^\uFEFF/, ""));
    if (module === null) throw new UsageError(`${shownPath(file)}: mutate cannot parse this file`);
    // The rewriting makes a file an ES module, which would change what a CommonJS helper exports.
    if (file !== entry && module.program.sourceType === "script") return;

    const resolve = resolverOf(file, dirname(entry));
    for (const specifier of valueImportsOf(module)) {
      const [imported] = /^strategos(?:\/|$)/.test(specifier) ? [] : resolve(specifier);
      if (imported !== undefined && isModule(imported) && isOwn(imported)) visit(imported);
    }
    modules.set(file, module);
  };
  visit(entry);
  return modules;
};

/** Lists the modules that a module needs at run time while it loads. */
export const valueImportsOf = (module: ParsedModule): readonly string[] =>
  importsIn(module)
    .filter(
      ({ kind, node }) => kind !== "dynamic" && (node.importKind ?? node.exportKind) !== "type",
    )
    .map(({ specifier }) => specifier);
