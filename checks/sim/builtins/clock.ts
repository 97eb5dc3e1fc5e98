/**
 * Makes `Date`, `Temporal.Now`, `Intl.DateTimeFormat`, `process.hrtime` and `process.uptime` read
 * the virtual clocks of the calling host. Outside hosts they read the real clocks.
 */
/// <reference lib="esnext.temporal" />
import buffer from "node:buffer";
import process from "node:process";
import { currentIncarnation } from "../kernel/context.ts";
import type { Patches, Real } from "../kernel/patch.ts";
import type { Incarnation } from "../kernel/interfaces.ts";

/** The milliseconds since a host's process started, measured by the host's monotonic clock. */
export const uptimeOf = ({ machine, started }: Incarnation): number =>
  machine.monotonic() - started.monotonic;

const nanosecondsOf = ({ machine }: Incarnation): number => Math.round(machine.monotonic() * 1e6);

const hrtime = (incarnation: Incarnation, real: Real, since?: [number, number]) => {
  // The real function throws Node's errors for an invalid argument.
  if (since !== undefined) real(since);
  const [seconds, nanoseconds] = since ?? [0, 0];
  const elapsed = nanosecondsOf(incarnation) - seconds * 1e9 - nanoseconds;
  const wholeSeconds = Math.floor(elapsed / 1e9);
  return [wholeSeconds, elapsed - wholeSeconds * 1e9];
};

export const patchClocks = (patches: Patches): void => {
  patchDate(patches);
  patchTemporal(patches, globalThis);
  patchFormats(patches);
  patchTimeStamps(patches);
  patches.method(process, "uptime", (incarnation) => uptimeOf(incarnation) / 1000);
  patches.method(process.hrtime, "bigint", (incarnation) => BigInt(nanosecondsOf(incarnation)));
  patches.wrap(process, "hrtime", hrtime);
};

const patchDate = (patches: Patches): void => {
  patches.method(Date, "now", (incarnation) => incarnation.machine.wall());

  const date: DateConstructor = new Proxy(Date, {
    construct: (target, args, newTarget) => {
      const incarnation = args.length === 0 ? currentIncarnation() : null;
      const dateArgs = incarnation === null ? args : [incarnation.machine.wall()];
      return Reflect.construct(target, dateArgs, newTarget === date ? target : newTarget);
    },
    apply: (target) => String(new target(target.now())),
  });
  patches.set(Date.prototype, "constructor", date);
  patches.set(globalThis, "Date", date);
};

/** For each event, the time at which a process has first read its `timeStamp`. */
const createEventTimes = (): WeakMap<object, number> => new WeakMap();

/**
 * Gives `File` and `Event` virtual times. Node's constructors read the real clock through functions
 * of their own.
 */
const patchTimeStamps = (patches: Patches): void => {
  const file = new Proxy(buffer.File, {
    construct: (target, args, newTarget) => {
      const incarnation = currentIncarnation();
      const [parts, name, options] = args;
      if (incarnation === null || args.length < 2 || options?.lastModified !== undefined)
        return Reflect.construct(target, args, newTarget);
      const { type, endings } = options ?? {};
      const dated = { type, endings, lastModified: incarnation.machine.wall() };
      return Reflect.construct(target, [parts, name, dated], newTarget);
    },
  });
  patches.set(buffer.File.prototype, "constructor", file);
  for (const target of [globalThis, buffer]) patches.set(target, "File", file);

  const real = Object.getOwnPropertyDescriptor(Event.prototype, "timeStamp");
  patches.accessor(Event.prototype, "timeStamp", {
    get(this: Event) {
      const incarnation = currentIncarnation();
      if (incarnation === null) return real?.get?.call(this);
      const times = incarnation.extension(createEventTimes);
      if (!times.has(this)) times.set(this, uptimeOf(incarnation));
      return times.get(this);
    },
  });
};

/** Patches the `Temporal.Now` of a realm, whose own classes the results then have. */
export const patchTemporal = (patches: Patches, realm: typeof globalThis): void => {
  // Node can be built without `Temporal`.
  if (realm.Temporal === undefined) return;

  const { Now, Instant } = realm.Temporal;
  const instant = ({ machine }: Incarnation) => Instant.fromEpochMilliseconds(machine.wall());
  const zoned = (incarnation: Incarnation, zone: Temporal.TimeZoneLike = Now.timeZoneId()) =>
    instant(incarnation).toZonedDateTimeISO(zone);

  patches.method(Now, "instant", instant);
  patches.method(Now, "zonedDateTimeISO", zoned);
  for (const type of ["Date", "DateTime", "Time"] as const)
    patches.method(Now, `plain${type}ISO`, (incarnation, zone?: Temporal.TimeZoneLike) =>
      zoned(incarnation, zone)[`toPlain${type}`](),
    );
};

/**
 * Passes the virtual time to `format` and `formatToParts` of `Intl.DateTimeFormat` when they are
 * called without a date. They would otherwise read the real clock inside V8, bypassing `Date.now`.
 */
const patchFormats = (patches: Patches): void => {
  const { prototype } = Intl.DateTimeFormat;
  patches.wrap(
    prototype,
    "formatToParts",
    (incarnation, real, date: unknown = incarnation.machine.wall()) => real(date),
  );

  const real = Object.getOwnPropertyDescriptor(prototype, "format");
  patches.accessor(prototype, "format", {
    get(this: Intl.DateTimeFormat) {
      const format: (date: unknown) => string = real?.get?.call(this);
      return currentIncarnation() === null ? format : (date: unknown = Date.now()) => format(date);
    },
  });
};
