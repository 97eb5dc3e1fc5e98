/** Clocks in virtual time. */
import { currentLife } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";

export const patchClocks = (patches: Patches): void => {
  patches.method(Date, "now", (life) => life.machine.wall());
  patches.method(performance, "now", (life) => life.machine.monotonic());
  const date = new Proxy(Date, {
    construct: (target, args, newTarget) => {
      const life = args.length === 0 ? currentLife() : null;
      return Reflect.construct(target, life === null ? args : [life.machine.wall()], newTarget);
    },
    apply: (target) => String(new target(target.now())),
  });
  patches.set(globalThis, "Date", date);
};
