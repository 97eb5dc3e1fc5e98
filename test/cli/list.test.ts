import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { document, root, strategosHere, temporaryFolder, write } from "./strategos.ts";

const path = "models/traitors/oral-messages.ts";

describe("list describes parameters with the comments in the model's source:", () => {
  it.each(["oral-messages", path])("%s", async (name) => {
    const { status, out } = await strategosHere(["list", name]);
    expect(status).toBe(0);
    expect(out).toContain(
      "\n  nodes     3..10. The number of generals: the commander and its lieutenants.\n",
    );
    expect(out).toContain("\n  traitors  0..nodes\n");
  });

  it("in JSON, for one model and for all", async () => {
    const nodes = { name: "nodes", range: "3..10", default: false };
    const expected = {
      ...nodes,
      meaning: "The number of generals: the commander and its lieutenants.",
    };
    for (const args of [["list", "oral-messages"], ["list"]]) {
      const { models } = (await document(args)) as { models: readonly { parameters: unknown }[] };
      expect(models.flatMap(({ parameters }) => parameters)).toContainEqual(expected);
    }
  });

  it("for a user's model with a byte-order mark", async () => {
    const folder = temporaryFolder();
    const text = readFileSync(join(root, path), "utf8")
      .replace("../language/protocol.ts", "strategos/model")
      .replace("./shared/", `${dirname(join(root, path))}/shared/`);
    write(folder, "generals.ts", `\uFEFF${text}`);
    const { out } = await strategosHere(["list", "./generals.ts"], { cwd: folder });
    expect(out).toContain("The number of generals: the commander and its lieutenants.");
  });
});

it("keeps the released purposes of groups in JSON, beside their titles", async () => {
  const { models } = (await document(["list"])) as { models: readonly object[] };
  expect(models).toContainEqual(
    expect.objectContaining({
      name: "bully",
      group: "Leader election",
      purpose: "Electing a leader",
    }),
  );
});
