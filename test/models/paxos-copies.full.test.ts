/** Tests edited copies of `paxos.ts`, which still import its second forms from the package. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { check, prove } from "../../checks/index.ts";
import type { Model } from "../../models/language/protocol.ts";
import { restatementOf } from "../../models/language/restated-properties.ts";
import { root, temporaryFolder } from "../cli/strategos.ts";

const FOLDER = join(root, "models/consensus");
const SOURCE = readFileSync(join(FOLDER, "paxos.ts"), "utf8").replaceAll(
  /(?<=from )"(\..*)"/g,
  (_, path: string) => JSON.stringify(join(FOLDER, path)),
);

const copyWith = async (text: string, replacement: string, source = SOURCE): Promise<Model> => {
  expect(source).toContain(text);
  const file = join(temporaryFolder(), "copy.ts");
  writeFileSync(file, source.replace(text, replacement));
  return (await import(file)).default;
};

const ADOPTION = "    if (latest !== null) return propose(node, latest.value, nodes.acceptor);\n";
const AGREEMENT = "({ history: values }) => values.length <= 1";
const SMALL = { scenario: "two-ballots", properties: ["agreement"] };
const PROOF = { ...SMALL, parameters: { ballots: 2 }, bounded: true };

const verdictsOf = async (model: Model) => ({
  search: (await check(model, SMALL)).verdict,
  lemmas: (await check(model, { ...SMALL, method: "lemmas" })).verdict,
  proof: await prove(model, PROOF).then(({ verdict }) => verdict, String),
});
const NO_PASS = {
  search: "violated",
  lemmas: expect.stringMatching(/violated|budget-exceeded/),
  proof: expect.stringMatching(/violated|unknown|reads the history variable/),
};

it("chooses two values without the line that adopts an accepted one", async () => {
  expect(await check(await copyWith(ADOPTION, ""))).toMatchObject({
    verdict: "violated",
    property: "agreement",
    counterexample: { why: { message: "the values 1 and 2 are both chosen" } },
  });
});

it("is still proved if agreement is only reworded", async () => {
  const copy = await copyWith(AGREEMENT, "(seen) => seen.history[1] === undefined");
  expect((await check(copy, { ...SMALL, method: "lemmas" })).verdict).toBe("holds-within-bounds");
  expect((await prove(copy, PROOF)).verdict).toBe("proved");
});

it.for([
  ["predicate", AGREEMENT, `${AGREEMENT} && values[0] !== 2`],
  ["observation", "history: chosenValues", "history: ({ votes }) => [...votes].map(() => 1)"],
  [
    "history",
    "history: everyVote",
    `history: { ...everyVote, record: { acceptor: { Prepare: (past, { ballot }, context) =>
      everyVote.record.acceptor.Accept(past, { ballot, value: ballot }, context) } } }`,
  ],
  ["threshold", 'accept: "> n / 2"', 'accept: "1"'],
  ["default", "clients: () => 0,", "accept: () => 1, clients: () => 0,"],
] as const)("is not proved if another %s violates agreement", async ([, text, replacement]) => {
  expect(await verdictsOf(await copyWith(text, replacement))).toEqual(NO_PASS);
});

it("is not proved if a fourth value violates agreement", async () => {
  const source = SOURCE.replace("const Value = int(1, 3);", "const Value = int(1, 4);").replace(
    "propose(node, node.value,",
    "propose(node, 4,",
  );
  const copy = await copyWith(AGREEMENT, `${AGREEMENT} && values[0] !== 4`, source);
  expect(await verdictsOf(copy)).toEqual(NO_PASS);
});

it.for([
  ["reads a node", AGREEMENT, "({ history, learner }) => history.length <= 1 && !learner?.[0]"],
  ["throws", AGREEMENT, "({ history }) => history[0].toFixed() && history.length <= 1"],
  ["is of another kind", `always(chosen, ${AGREEMENT}`, `sometimes(chosen, ${AGREEMENT}`],
] as const)("has no form over facts of a property that %s", async ([, text, replacement]) => {
  const copy = await copyWith(text, replacement);
  expect(restatementOf(copy, copy.properties["agreement"]!)).toBeUndefined();
});
