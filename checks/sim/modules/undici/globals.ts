/** The globals that Node takes from undici, as a simulated process sees them. */
import type * as Undici from "undici";
import { within } from "../../kernel/context.ts";
import type { Incarnation, Run } from "../../kernel/interfaces.ts";
import { recordBuiltIn } from "../shared-objects.ts";
import { words } from "../stand-ins.ts";
import { withCaller } from "./callers.ts";
import { releaseParsers, undiciFile } from "./loader.ts";
import { createUndiciSockets } from "./platform.ts";

type FetchArguments = Parameters<typeof Undici.fetch>;

const SHARED_CLASSES = words(
  "CloseEvent ErrorEvent FormData Headers MessageEvent Request Response",
);
/** The classes that each process loads for itself, with their files. */
const OWN_CLASSES: Readonly<Record<string, string>> = {
  EventSource: "lib/web/eventsource/eventsource.js",
  WebSocket: "lib/web/websocket/websocket.js",
};

export const UNDICI_CLASSES: ReadonlySet<string> = new Set([
  ...SHARED_CLASSES,
  ...Object.keys(OWN_CLASSES),
]);

const loadForRun = (run: Run): typeof Undici => {
  const undici = undiciFile("index-fetch.js", null) as typeof Undici;
  for (const name of SHARED_CLASSES) recordBuiltIn(name, Reflect.get(undici, name));
  for (const name of ["agent", "client", "pool"])
    recordBuiltIn(`the ${name} of fetch`, undiciFile(`lib/dispatcher/${name}.js`, null));
  run.onEnd.push(() => releaseParsers(run, run.extension(createUndiciSockets)));
  return undici;
};

/** As in Node, the first use of undici creates the global dispatcher, unless a package has set one. */
const loadForProcess = (incarnation: Incarnation): typeof Undici => {
  const undici = incarnation.run.extension(loadForRun);
  undiciFile("lib/global.js", incarnation);
  return undici;
};

/** @param name one of `UNDICI_CLASSES`. */
export const undiciClassOf = (incarnation: Incarnation, name: string): unknown => {
  const undici = incarnation.extension(loadForProcess);
  const file = OWN_CLASSES[name];
  return Reflect.get(file === undefined ? undici : Object(undiciFile(file, incarnation)), name);
};

/** Whether a value is an instance of Node's own class of this name, which hosts do not see. */
const isOfNode = (value: unknown, name: string): boolean =>
  Object(value)[Symbol.toStringTag] === name &&
  value instanceof within(null, () => Reflect.get(globalThis, name));

/**
 * Converts a `Request` or `FormData` that was made outside the world, as at the top of its file.
 * Each copy of undici recognises only its own instances.
 */
const adoptArguments = ({ FormData, Request }: typeof Undici, args: FetchArguments): void => {
  const [input, init] = args;
  if (isOfNode(input, "Request")) args[0] = new Request(Object(input).url, Object(input));
  if (!isOfNode(init?.body, "FormData")) return;

  const body = new FormData();
  for (const [name, value] of Object(init?.body)) body.append(name, value);
  args[1] = { ...init, body };
};

export const fetchWithUndici = (incarnation: Incarnation, ...given: unknown[]): unknown => {
  const args = given as FetchArguments;
  const undici = incarnation.extension(loadForProcess);
  adoptArguments(undici, args);
  return withCaller(incarnation.run, () => undici.fetch(...args));
};
