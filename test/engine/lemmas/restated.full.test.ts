import { expect, it } from "vitest";
import { check } from "../../../checks/index.ts";
import paxos from "../../../models/consensus/paxos.ts";
import { become, type Model } from "../../../models/language/protocol.ts";

it("does not pass acceptors whose votes the history records, but their states do not", async () => {
  const acceptor = { ...paxos.rules["acceptor"], Accept: (node: object) => become(node) };
  const model = { ...paxos, obsolete: {}, rules: { ...paxos.rules, acceptor } } as unknown as Model;
  const options = { scenario: "two-ballots", properties: ["agreement"] };
  expect((await check(model, options)).verdict).toBe("violated");
  expect((await check(model, { ...options, method: "lemmas" })).verdict).toBe("budget-exceeded");
});
