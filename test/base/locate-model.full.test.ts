/** A suggested command must name the model itself, even if it shares all functions with another. */
import { expect, it } from "vitest";
import { fileOf } from "../../checks/base/host/locate-model.ts";
import paxos from "../../models/consensus/paxos.ts";
import { catalogue } from "../../models/index.ts";
import { strategos, temporaryFolder, write } from "../cli/strategos.ts";

it("names each model of the catalogue by its own name", () => {
  expect(catalogue.map(fileOf)).toEqual(catalogue.map(({ name }) => name));
});

it("does not give a variant the file of the catalogue's model", () => {
  expect(fileOf({ ...paxos, name: "mine" })).toBeNull();
});

it.each(["mine", "paxos"])("names the file of a loaded variant that is called %s", async (name) => {
  const cwd = temporaryFolder();
  write(
    cwd,
    "variant.ts",
    'import paxos from "strategos/models/paxos";',
    `export default { ...paxos, name: "${name}" };`,
  );
  const { err } = await strategos(["bounds", "variant.ts"], { cwd });
  expect(err).toContain("try npx strategos bounds variant.ts --nodes");
});
