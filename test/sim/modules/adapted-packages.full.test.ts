import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";
import { describe, expect, test } from "vitest";
import { type Host, simulate, world } from "../../../checks/sim.ts";
import { rewriteBcryptjs } from "../../../checks/sim/modules/bcryptjs.ts";
import { faultFreeReport, inHost } from "../../support/worlds.ts";

const EXAMPLES = resolve("examples/package.json");
const requireReal = createRequire(EXAMPLES);
const load = async (host: Host, name: string) =>
  (await host.import("node:module")).createRequire(EXAMPLES)(name);

const CHEAP_ARGON2 = { memoryCost: 1024, timeCost: 2 };

describe.for([
  ["bcrypt", 4],
  ["@node-rs/bcrypt", 4],
  ["argon2", CHEAP_ARGON2],
  ["@node-rs/argon2", CHEAP_ARGON2],
] as const)("%s", ([name, cost]) => {
  const verify = (addon: Record<string, Function>, hash: string, password: string) =>
    addon["compare"]?.(password, hash) ?? addon["verify"]!(hash, password);

  test("gives hashes that the real package accepts, with salts from the run's seed", async () => {
    const hashTwice = () =>
      inHost(async (host) => {
        const addon = await load(host, name);
        const hash = await addon.hash("right", cost);
        const checks = [await verify(addon, hash, "right"), await verify(addon, hash, "wrong")];
        return { hash, second: await addon.hash("right", cost), checks };
      });
    const result = await hashTwice();
    expect(result.checks).toEqual([true, false]);
    expect(result.second).not.toBe(result.hash);
    expect(await verify(requireReal(name), result.hash, "right")).toBe(true);
    expect(await hashTwice()).toEqual(result);
  });

  test("can finish a later call first", async () => {
    const hash = await requireReal(name).hash("right", cost);
    const subject = world((w) => {
      const finished: string[] = [];
      w.host("a", async (host) => {
        const addon = await load(host, name);
        for (const word of ["first", "second"])
          verify(addon, hash, word).then(() => finished.push(word));
      });
      w.always("in order", () => finished[0] !== "second");
    });
    expect((await simulate(subject, { runs: 50 })).verdict).toBe("violated");
  });
});

test("@node-rs/bcrypt takes a signal", async () => {
  const hash = await inHost(async (host) => {
    const { signal } = new AbortController();
    return (await load(host, "@node-rs/bcrypt")).hash("right", 4, undefined, signal);
  });
  expect(requireReal("@node-rs/bcrypt").verifySync("right", hash)).toBe(true);
});

test("an add-on's error reaches its caller", async () => {
  const expected = await requireReal("bcrypt").hash("a", "no salt").catch(String);
  expect(expected).toContain("Invalid salt");
  const actual = inHost(async (host) =>
    (await load(host, "bcrypt")).hash("a", "no salt").catch(String),
  );
  expect(await actual).toBe(expected);
});

test("the lines for a transport of pino are the host's output, which the verdict says", async () => {
  const report = await faultFreeReport(async (host) => {
    const logger = (await load(host, "pino"))({ transport: { target: "pino/file" } });
    logger.info("%d orders", 42);
    await new Promise((done) => void logger.flush(done));
    throw new Error("flushed");
  });
  expect(report.reason).toContain("flushed");
  expect(JSON.stringify(report)).toContain("42 orders");
  expect(report.assumptions.join()).toContain("pino's transports");
});

test("bcryptjs gives its real hashes, also when they are memoised", async () => {
  const real = requireReal("bcryptjs");
  const salt: string = real.genSaltSync(4);
  const inputs = [
    ["a", salt],
    ["a", salt],
    ["b", salt],
    ["a", salt.replace("$04", "$05")],
    ["a", real.genSaltSync(4)],
  ];
  const file = requireReal.resolve("bcryptjs");
  for (const path of [file, resolve(file, "../../index.js")]) {
    expect(rewriteBcryptjs(path, readFileSync(path, "utf8"))).not.toBeNull();
    const hashes = await inHost(async (host) => {
      const { hash } = await host.import(path);
      return Promise.all(inputs.map((input) => hash(...input)));
    });
    expect(hashes).toEqual(inputs.map((input) => real.hashSync(...input)));
  }
});
