/**
 * Detects the fake timers of test runners, and keeps them away from hosts. The simulator would
 * never see a timer that is set on a fake clock, so a run would pass without doing anything.
 */
import { currentIncarnation } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";

const CLOCKS = ["setTimeout", "setInterval", "setImmediate", "Date"] as const;

const ADVICE = "hosts already run in virtual time";
export const fakeTimersMessage = (name: string, remedy = "remove them"): string =>
  `fake timers replace ${name}, but ${ADVICE}: ${remedy}`;

/** The simulator's own timer functions and `Date`. */
const simulated = new WeakSet<object>();

/**
 * Whether a timer function or `Date` is a fake. Sinon, which Vitest and Jest use, marks its fakes
 * with a property; the fakes of `node:test` are bound methods.
 */
const isFake = (name: string, value: Function): boolean =>
  "clock" in value ||
  "isMock" in value ||
  (value.name.startsWith("bound ") && value.name !== `bound ${name}`) ||
  // `vi.setSystemTime` replaces `Date` by a subclass of the real `Date`.
  (name === "Date" && isRealDate(Object.getPrototypeOf(value)));

const isRealDate = (value: Function): boolean => value.name === "Date" && !simulated.has(value);

/** The name of a timer function or `Date`, if the running code sees a fake in its place. */
export const fakedGlobal = (realm: typeof globalThis = globalThis): string | undefined =>
  CLOCKS.find((name) => typeof realm[name] === "function" && isFake(name, realm[name]));

/**
 * Protects simulated hosts from a test runner's fake timers, such as `vi.useFakeTimers()`, which
 * would hide timers from the simulator. If a host installs fakes, the search ends with an error. If
 * a concurrent test does, that test sees its fakes, while hosts keep the simulated timers.
 * @param install installs the simulator's own timers and clocks.
 * @param assignInHost tries to install a wrapper, as in `Date = wrap(Date)`, for the running host.
 */
export const guardClocks = (
  patches: Patches,
  install: () => void,
  assignInHost: (name: string, value: unknown) => boolean,
): void => {
  const reals = new Set<unknown>(CLOCKS.map((name) => globalThis[name]));
  const replaced = new Map<string, unknown>();
  // When the simulator's patches are undone, reinstall any fake timers that a concurrent test has
  // set meanwhile. This clean-up runs after the real clocks are restored.
  patches.add(() => void Object.assign(globalThis, Object.fromEntries(replaced)));
  install();

  for (const name of CLOCKS) {
    const patched = globalThis[name];
    simulated.add(patched);
    patches.accessor(globalThis, name, {
      get: () =>
        replaced.size > 0 && currentIncarnation() === null
          ? (replaced.get(name) ?? patched)
          : patched,
      set: (value: unknown) => {
        // Assigning Node's own function or the simulator's does not install a fake timer, but
        // removes any fake. Vitest makes such assignments around its internal calls.
        if (value === patched || reals.has(value)) return void replaced.delete(name);
        const isWrapper = typeof value === "function" && !isFake(name, value);
        if (isWrapper && assignInHost(name, value)) return;
        currentIncarnation()?.refuse(fakeTimersMessage(name));
        replaced.set(name, value);
      },
    });
  }
};
