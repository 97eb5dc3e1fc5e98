/** The bounds of modular redundancy, with and without crashes and a sensor that may lie. */
import { expect, it } from "vitest";
import { bounds } from "../../checks/index.ts";
import model from "../../models/traitors/modular-redundancy.ts";
import { sized } from "../support/night.ts";

const SIGNS: Readonly<Record<string, string>> = { "holds-within-bounds": "+", violated: "-" };

/** Returns a line for each number of nodes from 5 on, with a sign for 0, 1 and 2 traitors. */
const grid = async (sensor: number, crashes: number): Promise<readonly string[]> => {
  const nodes = sized("5..6", "5..9");
  const parameters = { sensor, crashes };
  const { cells } = await bounds(model, { nodes, traitors: "0..2", parameters });
  expect(cells.map(({ verdict }) => verdict)).toEqual(cells.map(({ expected }) => expected));
  const signs = cells.map(({ verdict }) => SIGNS[verdict]).join("");
  return signs.match(/.../g)!.slice(0, 3);
};

it("bears K liars among 2K + 1 modules, and needs one more for each that may crash", async () => {
  expect(await grid(0, 0)).toEqual(["++-", "++-", "+++"].slice(0, sized(2, 3)));
  expect(await grid(0, 1)).toEqual(["+--", "++-", "++-"].slice(0, sized(2, 3)));
});

it("bears a sensor that lies, but neither a lie nor a crash of a module beside it", async () => {
  expect(await grid(1, 0)).toEqual(["+--", "++-", "++-"].slice(0, sized(2, 3)));
  expect(await grid(1, 1)).toEqual(["+--", "+--", "+--"].slice(0, sized(2, 3)));
});
