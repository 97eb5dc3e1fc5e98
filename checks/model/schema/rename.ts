/** Renames node ids in values. */
import { leavesOf, type Leaves } from "./map-leaves.ts";

const IDS: Leaves<string> = leavesOf(
  ({ kind }) => kind === "node",
  (value) => typeof value === "string",
);

/** The function that renames node ids in values of a schema. It does not validate them. */
export const renamerOf: Leaves<string>["mapperOf"] = IDS.mapperOf;

/** Whether values of a schema can contain node ids. */
export const holdsNode: Leaves<string>["occurIn"] = IDS.occurIn;
