import { expect, it } from "vitest";
import { simulate, world } from "../../../checks/sim.ts";

type Crypto = typeof import("node:crypto");

it.each<[string, (crypto: Crypto) => unknown]>([
  ["its name or path", (crypto) => crypto.generatePrimeSync(8)],
  ["node:crypto", (crypto) => crypto.generateKeyPairSync("ed25519")],
])("the refusal of a feature advises only to replace %s", async (module, use) => {
  const subject = world((w) => {
    w.host("ann", async (host) => use(await host.import<Crypto>("node:crypto")));
  });
  const { problem } = await simulate(subject, { runs: 1 });
  expect(problem?.message.match(/(?<=replace: \{ ")[^"]+/g)).toEqual([module]);
});
