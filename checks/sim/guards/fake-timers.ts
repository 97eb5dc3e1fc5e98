/** Fake timers take the clock from the simulator, so that a run would pass with nothing done. */
import { currentIncarnation } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";

const CLOCKS = ["setTimeout", "setInterval", "setImmediate", "Date"] as const;

const ADVICE = "hosts already run in virtual time";
export const fakeTimers = (name: string, remedy = "remove them"): string =>
  `fake timers replace ${name}, but ${ADVICE}: ${remedy}`;

/** Sinon, which Vitest and Jest use, marks its fakes. Those of `node:test` are bound methods. */
const isFake = (name: string, value: Function): boolean =>
  "clock" in value ||
  "isMock" in value ||
  value.name.startsWith("bound ") ||
  // `vi.setSystemTime` puts a subclass in its place.
  (name === "Date" && Object.getPrototypeOf(value).name === "Date");

/** The name of a global that is faked for the code that is running, if any. */
export const fakedGlobal = (realm: typeof globalThis = globalThis): string | undefined =>
  CLOCKS.find((name) => typeof realm[name] === "function" && isFake(name, realm[name]));

/**
 * Refuses a host that replaces a clock, and hides from hosts what a concurrent test installs.
 * @param install patches the clocks.
 */
export const guardClocks = (patches: Patches, install: () => void): void => {
  const reals = new Set<unknown>(CLOCKS.map((name) => globalThis[name]));
  const replaced = new Map<string, unknown>();
  // Undone last, so that the other test keeps its fakes when the search has ended.
  patches.add(() => void Object.assign(globalThis, Object.fromEntries(replaced)));
  install();
  for (const name of CLOCKS) {
    const patched: unknown = globalThis[name];
    patches.accessor(globalThis, name, {
      get: () =>
        replaced.size > 0 && currentIncarnation() === null
          ? (replaced.get(name) ?? patched)
          : patched,
      set: (value: unknown) => {
        // Vitest puts the real timers back around its own calls.
        if (value === patched || reals.has(value)) return void replaced.delete(name);
        currentIncarnation()?.refuse(fakeTimers(name));
        replaced.set(name, value);
      },
    });
  }
};
