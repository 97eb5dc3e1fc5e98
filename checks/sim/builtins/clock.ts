/** Clocks in virtual time. */
import process from "node:process";
import { currentLife } from "../kernel/context.ts";
import type { Patches } from "../kernel/patch.ts";
import type { Life } from "../kernel/run.ts";

/** The ms since the start of a life, on its monotonic clock. */
export const uptimeOf = ({ machine, started }: Life): number =>
  machine.monotonic() - started.monotonic;

const nanosecondsOf = ({ machine }: Life): number => Math.round(machine.monotonic() * 1e6);

export const patchClocks = (patches: Patches): void => {
  patchDate(patches);
  patchFormats(patches);
  patches.method(process, "uptime", (life) => uptimeOf(life) / 1000);
  patches.method(process.hrtime, "bigint", (life) => BigInt(nanosecondsOf(life)));
  patches.method(process, "hrtime", (life, [seconds, nanoseconds] = [0, 0] as [number, number]) => {
    const elapsed = nanosecondsOf(life) - seconds * 1e9 - nanoseconds;
    const whole = Math.floor(elapsed / 1e9);
    return [whole, elapsed - whole * 1e9];
  });
};

const patchDate = (patches: Patches): void => {
  patches.method(Date, "now", (life) => life.machine.wall());
  const date: DateConstructor = new Proxy(Date, {
    construct: (target, args, newTarget) => {
      const life = args.length === 0 ? currentLife() : null;
      const given = life === null ? args : [life.machine.wall()];
      return Reflect.construct(target, given, newTarget === date ? target : newTarget);
    },
    apply: (target) => String(new target(target.now())),
  });
  patches.set(Date.prototype, "constructor", date);
  patches.set(globalThis, "Date", date);
};

/** Without a date, these methods read the clock inside V8. */
const patchFormats = (patches: Patches): void => {
  const { prototype } = Intl.DateTimeFormat;
  patches.wrap(prototype, "formatToParts", (life, real, date: unknown = life.machine.wall()) =>
    real(date),
  );
  const real = Object.getOwnPropertyDescriptor(prototype, "format");
  patches.accessor(prototype, "format", {
    get(this: Intl.DateTimeFormat) {
      const format: (date: unknown) => string = real?.get?.call(this);
      return currentLife() === null ? format : (date: unknown = Date.now()) => format(date);
    },
  });
};
