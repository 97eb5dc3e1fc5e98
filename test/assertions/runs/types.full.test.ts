/** Runs the real compiler once on steps with one mistake each. */
import { spawnSync } from "node:child_process";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { root, temporaryFolder } from "../../cli/strategos.ts";

const PRELUDE = `
import { become, int, NodeId, Schema as S, vocabulary } from "${root}models/language/protocol.ts";
import type { Model } from "${root}models/language/protocol.ts";
import type { ScriptedRun, ScriptedRunOptions } from "${root}checks/assertions/runs/types.ts";
declare const startRun: <T>(model: Model<unknown, T>, options?: NoInfer<ScriptedRunOptions<T>>) => ScriptedRun<T>;
const { model } = vocabulary({
  parameters: S.Struct({ banks: int(1, 2) }),
  history: S.Struct({ placed: S.Boolean }),
  stores: { files: { key: S.Literal("a"), value: int(0, 1) } },
  roles: {
    saga: { state: S.Struct({ at: S.NullOr(NodeId) }), requests: { Place: { order: int(1, 2) } }, timers: { GiveUp: {} } },
    bank: { state: S.Struct({ charged: S.ReadonlySet(int(1, 2)) }), receives: { Charge: { by: S.ReadonlySet(NodeId) } } },
  },
});
const orders = model({
  name: "orders",
  source: "a test",
  population: ({ banks }) => ({ saga: 1, bank: banks }),
  initial: { saga: () => [become({ at: null })], bank: () => [become({ charged: new Set<number>() })] },
  rules: { saga: { Place: () => null, GiveUp: () => null }, bank: { Charge: () => null } },
  joint: { Settle: { role: "bank", with: "bank", fields: { most: int(0, 1) }, rule: () => null } },
  history: { initial: { placed: false }, record: {} },
  properties: {},
  scenarios: { one: { parameters: { banks: 2 } } },
});
const run = startRun(orders, { parameters: { banks: 1 }, initial: { saga: { at: "bank1" } } });
run.request("saga", "Place", { order: 1 }, { crashAfterSending: [{ tag: "Charge", to: "bank2" }] });
run.expire("saga", "GiveUp");
run.deliver("Charge", { to: "bank1", fields: { by: new Set(["saga"]) }, outcome: "declined" });
run.deliver("Write", { to: "files", fields: { key: "a" }, storeFault: { lostReply: "later" } });
run.deliver("LateWrite", { to: "files" });
run.deliver("FilesListed", { from: "files", to: "saga" });
run.deliver("Disconnected", { from: "bank1", to: "saga", late: 1 });
run.joint("bank1", "Settle", { most: 1 }, { partners: ["bank2"] });
run.restart("bank1", { state: { charged: new Set([1]) } });
run.crash(run.inFlight[0]!.to);
export const read: [ReadonlySet<number>, boolean] = [run.state("bank2").charged, run.history.placed];`;

const MISTAKES = [
  'run.deliver("Charg", { to: "bank1", fields: { by: new Set(["saga"]) } });',
  'run.request("saga", "Plase", { order: 1 });',
  'run.request("saga", "GiveUp");',
  'run.request("saga", "Place", { ordre: 1 });',
  'run.expire("saga", "GiveUp", { order: 1 });',
  'run.deliver("Charge", { to: "saga" });',
  'run.deliver("Write", { fields: { key: "b" } });',
  'run.joint("bank1", "Setle");',
  'run.joint("bank1", "Settle", { least: 1 });',
  'run.crash("bnak1");',
  'run.state("saga").charged;',
  "startRun(orders, { initial: { bank1: { at: null } } });",
  "startRun(orders, { parameters: { bank: 1 } });",
];

it("the compiler accepts correct steps, and reports one error for each mistake", () => {
  const folder = temporaryFolder();
  symlinkSync(join(root, "node_modules"), join(folder, "node_modules"));
  writeFileSync(join(folder, "run.mts"), [PRELUDE, ...MISTAKES].join("\n"));
  const compilerOptions = {
    rootDir: "/",
    rewriteRelativeImportExtensions: false,
    allowImportingTsExtensions: true,
  };
  const config = { extends: join(root, "tsconfig.json"), include: ["*.mts"], compilerOptions };
  writeFileSync(join(folder, "tsconfig.json"), JSON.stringify(config));

  const compiler = join(root, "node_modules/typescript/bin/tsc");
  const { stdout } = spawnSync(process.execPath, [compiler, "-p", ".", "--pretty", "false"], {
    cwd: folder,
    encoding: "utf8",
  });
  const errors = stdout.trim().split(/\n(?=\S)/);
  const first = PRELUDE.split("\n").length + 1;
  expect(errors).toEqual(
    MISTAKES.map((_, at) => expect.stringContaining(`run.mts(${first + at},`)),
  );
});
