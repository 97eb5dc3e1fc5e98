/** The claims of `claims.cjs` in a `vm` context like Jest's. `npm run try:package` has Jest itself. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { createContext, runInContext } from "node:vm";
import { expect, it } from "vitest";
import * as library from "../../checks/index.ts";
import * as simulator from "../../checks/sim.ts";

const context = createContext();
const realm: typeof globalThis = runInContext("globalThis", context);
for (const name of Object.getOwnPropertyNames(globalThis).filter((key) => !(key in realm))) {
  const get = (): unknown => {
    const value: unknown = Reflect.get(globalThis, name);
    Object.defineProperty(realm, name, { value, writable: true });
    return value;
  };
  Object.defineProperty(realm, name, { get, configurable: true });
}
const copy = Object.create(null, Object.getOwnPropertyDescriptors(process));
Object.defineProperty(realm, "process", { value: copy, writable: true });

const filename = fileURLToPath(new URL("claims.cjs", import.meta.url));
const module: { exports: (...parts: object[]) => Record<string, () => Promise<void>> } = {
  exports: () => ({}),
};
runInContext(`(module, require) => {${readFileSync(filename, "utf8")}}`, context, { filename })(
  module,
  (id: string): unknown => (id === "node:process" ? copy : createRequire(filename)(id)),
);

it.for(Object.entries(module.exports(library, simulator)))("%s", ([, claim]) => claim());

it("refuses the fake timers of the context", async () => {
  const idle = simulator.world(runInContext("() => {}", context));
  const real = realm.setTimeout;
  Reflect.set(
    realm,
    "setTimeout",
    Object.assign(() => {}, { clock: {} }),
  );
  const search = library.simulate(idle).finally(() => (realm.setTimeout = real));
  await expect(search).rejects.toThrow("jest.useRealTimers()");
});

it("catches the errors of hosts after a runner has replaced all listeners", async () => {
  const failing = simulator.world((w) => w.host("a", () => void Promise.reject(new Error("oops"))));
  const events: NodeJS.EventEmitter = process;
  const saved = ["uncaughtException", "unhandledRejection"].map(
    (event) => [event, events.listeners(event)] as const,
  );
  const search = simulator.simulate(failing);
  for (const [event, listeners] of saved) {
    events.removeAllListeners(event);
    for (const listener of listeners) events.on(event, listener as () => void);
  }
  expect((await search).property).toBe("no uncaught error");
});

it("locates an error of the context, which is no instance of the simulator's `Error`", async () => {
  const place = { filename, lineOffset: 6 };
  const throwing = runInContext("() => { throw new Error('oops'); }", context, place);
  const report = simulator.simulate(simulator.world((w) => w.always("safe", throwing)));
  expect(JSON.stringify(await report.catch(String))).toContain("claims.cjs:7");
});
