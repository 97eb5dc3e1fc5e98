/** Fits a model to the nodes whose logs it is to explain. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { Schema as S } from "@effect/schema";
import type { Model } from "../../../models/language/protocol.ts";
import { defaultParameters, namesReadBy, populationOf } from "../../analyses/suite/node-count.ts";
import type { LogMapping } from "../../results/log.ts";
import { decodedAs, readJson } from "../files/json-file.ts";

const SavedRun = S.Struct({ bounds: S.Struct({ nodes: S.Array(S.String) }) });

/** The names of the nodes, if the logs are the folder of a run of `test`. @throws UsageError */
export const nodesOfRun = ([folder, ...others]: readonly string[]) => {
  if (folder === undefined || others.length > 0) return undefined;
  const has = (name: string): boolean => existsSync(join(folder, name));
  if (!has("test.json") || !has("node-logs") || has("traces")) return undefined;
  return decodedAs(SavedRun, readJson(join(folder, "test.json"))).bounds.nodes;
};

/** The names of a run's nodes apply unless the mapping has its own. */
export const namesFor = (mapping: LogMapping | undefined, ofRun: readonly string[] | undefined) =>
  mapping?.nodes === undefined && mapping?.names === undefined ? ofRun : undefined;

/**
 * A list of names also gives the number of nodes, if one parameter sets that: it counts all nodes,
 * or all but a fixed number, such as a coordinator.
 */
export const sizeFor = (model: Model, names: readonly string[] | undefined): object => {
  if (names === undefined) return {};
  const read = namesReadBy(model, "population");
  if (read.includes("nodes")) return { nodes: names.length };
  if (read.length !== 1) return {};
  const [name, usual] = [read[0]!, defaultParameters(model)];
  const size = { [name]: Number(usual[name]) + names.length - populationOf(model, usual) };
  return populationOf(model, { ...usual, ...size }) === names.length ? size : {};
};
