import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { counter } from "./counter.ts";
import { document, root, strategos, strategosHere, temporaryFolder, write } from "./strategos.ts";

const path = "models/traitors/oral-messages.ts";

describe("list describes parameters with the comments in the model's source:", () => {
  it.each(["oral-messages", path])("%s", async (name) => {
    const { status, out } = await strategosHere(["list", name]);
    expect(status).toBe(0);
    expect(out).toContain(
      "\n  nodes     3..100. The number of generals: the commander and its lieutenants.\n",
    );
    expect(out).toContain("\n  traitors  0..nodes\n");
  });

  it("in JSON, for one model and for all", async () => {
    const nodes = { name: "nodes", range: "3..100", default: false };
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

it("names the actions that are unfair", async () => {
  const { out } = await strategosHere(["list", "raft-elections"]);
  expect(out.replaceAll(/\s+/g, " ")).toContain("Timeout need never happen");
});

describe("list gives a model the first sentence of its header:", () => {
  it("every bundled one, as in the index of the protocol pages", async () => {
    const { out } = await strategos(["list", "--json"]);
    const index = readFileSync(join(root, "docs/protocols/README.md"), "utf8").replaceAll("\\", "");
    for (const { name, summary } of JSON.parse(out).models)
      expect(index).toContain(`- [${name}](${name}.md): ${summary}\n`);
  });

  it.each([
    ["of one line", "/** Counts up. Then it stops. */", "Counts up."],
    ["after a line comment", "// @ts-check\r\n/**\r\n * Counts\r\n * up.\r\n */", "Counts up."],
    ["but no later comment", "const limit = 1;\n/**\n * A helper.\n */", undefined],
  ])("%s", async (_, header, summary) => {
    const file = write(temporaryFolder(), "counter.ts", header, ...counter());
    const { models } = (await document(["list", file])) as { models: { summary?: string }[] };
    expect(models.map((model) => model.summary)).toEqual([summary]);
  });
});

describe("list WORD", () => {
  it("shows the matching models, each with its sentence", async () => {
    expect(await strategos(["list", "TCC"])).toMatchObject({
      status: 0,
      out: expect.stringMatching(
        /^Atomic commit:\ntry-confirm-cancel +\d+ scenarios .*\n {2}Try-Confirm-Cancel .*\n\nnpx /,
      ),
    });
  });

  it.each(["idempotency", "idempotency keys", "exactly once"])(
    "finds the topic %s",
    async (word) => {
      const { models } = (await document(["list", word])) as { models: { name: string }[] };
      expect(models.map(({ name }) => name)).toEqual(
        expect.arrayContaining(["idempotency-keys", "message-table", "try-confirm-cancel"]),
      );
    },
  );

  it("also searches sources and sentences, and answers in JSON", async () => {
    const { out } = await strategos(["list", "Bracha", "--json"]);
    const models = [{ name: "reliable-broadcast" }, { name: "bracha" }];
    expect(JSON.parse(out)).toMatchObject({ models });
  });

  it("does not hide the user's file of that name", async () => {
    const cwd = temporaryFolder();
    write(cwd, "lock.ts", ...counter());
    expect(await strategosHere(["list", "lock"], { cwd })).toMatchObject({
      status: 2,
      err: expect.stringContaining("did you mean lock.ts?"),
    });
  });
});
