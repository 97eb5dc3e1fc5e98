/** Replaces the global `fetch`: by undici's, or by the imitation with which earlier tokens were made. */
import type { Incarnation } from "../kernel/interfaces.ts";
import type { Patches } from "../kernel/patch.ts";
import type * as Imitation from "../net/imitation/fetch.ts";
import { fetchWithUndici } from "./undici/globals.ts";

const DISPATCHER = Symbol.for("undici.globalDispatcher.2");
const REAL_DISPATCHER =
  "setGlobalDispatcher has changed the dispatcher of the real process, which hosts do not use: " +
  "load undici, or the module that uses it, with host.import";

let imitation: typeof Imitation | null = null;

/** Must be awaited before a run that lacks `hasUndici`. */
export const loadFetchImitation = async (): Promise<void> => {
  imitation ??= await import("../net/imitation/fetch.ts");
};

const realDispatcher = (): object | undefined => Reflect.get(globalThis, DISPATCHER);

export const patchFetch = (patches: Patches): void => {
  const original = realDispatcher();
  /** A concurrent test that calls the real `fetch` for the first time creates a plain agent. */
  const isReplaced = (dispatcher = realDispatcher()): boolean =>
    dispatcher !== original && (original !== undefined || dispatcher?.constructor.name !== "Agent");

  const simulated = (incarnation: Incarnation, ...args: Parameters<typeof fetch>): unknown => {
    if (!incarnation.run.compatibility.hasUndici) return imitation!.fetchIn(incarnation, ...args);
    if (isReplaced()) incarnation.refuse(REAL_DISPATCHER);
    return fetchWithUndici(incarnation, ...args);
  };
  patches.method(globalThis, "fetch", simulated);
};
