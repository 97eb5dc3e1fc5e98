/** Lets `validate` take the names and the number of nodes from the folder of a `strategos test`. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Model, Schema as S } from "../../../models/language/protocol.ts";
import { defaultParameters, namesReadBy, populationOf } from "../../analyses/suite/node-count.ts";
import type { LogMapping } from "../../results/log.ts";
import { decodeJsonFile, readJson } from "../files/json-file.ts";

const SavedRun = S.Struct({ bounds: S.Struct({ nodes: S.Array(S.String) }) });

/**
 * The nodes' names, if the only path is an output folder of `strategos test`.
 * @throws UsageError
 */
export const nodesOfRun = ([folder, ...others]: readonly string[]) => {
  if (folder === undefined || others.length > 0) return undefined;
  const has = (name: string): boolean => existsSync(join(folder, name));
  if (!has("test.json") || !has("node-logs") || has("traces")) return undefined;
  return decodeJsonFile(SavedRun, readJson(join(folder, "test.json"))).bounds.nodes;
};

/** Returns the node names of a test run; undefined if the log mapping names the nodes itself. */
export const namesFor = (mapping: LogMapping | undefined, ofRun: readonly string[] | undefined) =>
  mapping?.nodes === undefined && mapping?.names === undefined ? ofRun : undefined;

/**
 * Sizes a model to match the nodes of a test run: for n1, n2 and n3, it returns parameters such as
 * `{ nodes: 3 }`, or `{ participants: 2 }` if the model adds one coordinator. Returns `{}` if no
 * single parameter sets the number of nodes in this way.
 */
export const sizeFor = (model: Model, names: readonly string[] | undefined): object => {
  if (names === undefined) return {};
  const read = namesReadBy(model, "population");
  if (read.includes("nodes")) return { nodes: names.length };
  if (read.length !== 1) return {};

  const name = read[0]!;
  const defaults = defaultParameters(model);
  const size = { [name]: Number(defaults[name]) + names.length - populationOf(model, defaults) };
  return populationOf(model, { ...defaults, ...size }) === names.length ? size : {};
};
