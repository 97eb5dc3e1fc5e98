/** The globals that Node has taken from browsers, and that would show or reach the real machine. */
import { localeOf } from "../builtins/locale.ts";
import { within } from "../kernel/context.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { CORES } from "./os.ts";
import { OLDEST_NODE } from "../../base/oldest-node.ts";
import { recordBuiltIn } from "./shared-objects.ts";
import { refusingModule } from "./stand-ins.ts";
import { UNDICI_CLASSES, undiciClassOf } from "./undici/globals.ts";

/**
 * Creates a stand-in for the Web Locks API. Hiding the API would make a package take a path that it
 * does not take in Node.
 */
export const createLocks = (): object => refusingModule("navigator.locks", "query request");

const createNavigator = (incarnation: Incarnation): object => ({
  hardwareConcurrency: CORES,
  language: localeOf(incarnation) ?? "en-US",
  languages: [localeOf(incarnation) ?? "en-US"],
  locks: createLocks(),
  platform: "Linux x86_64",
  userAgent: `Node.js/${OLDEST_NODE}`,
});

/** The `WebSocket` of tokens before version 6, which a host can only replace. */
const createWebSocket = (incarnation: Incarnation): object => {
  const advice = 'a seed alone, like an older token, replays a run without it; write "v6; 1"';
  function WebSocket(): never {
    return incarnation.refuse(`Node's WebSocket is not simulated: ${advice}`);
  }
  return Object.assign(WebSocket, { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 });
};

export const WEB_GLOBALS: ReadonlySet<string> = new Set(["navigator", ...UNDICI_CLASSES]);

/**
 * The value of one of `WEB_GLOBALS` in a simulated process.
 * @param readReal returns Node's own value, which only the replay of an earlier token needs.
 */
export const webGlobalOf = (
  incarnation: Incarnation,
  name: string,
  readReal: () => unknown,
): unknown => {
  if (name === "navigator") return incarnation.extension(createNavigator);
  if (incarnation.run.compatibility.hasUndici) return undiciClassOf(incarnation, name);
  if (name === "WebSocket") return incarnation.extension(createWebSocket);
  if (name === "EventSource") return undefined;

  // Node loads these classes on first use. In a host, that would add a step to the first run only.
  const real = within(null, readReal);
  recordBuiltIn(name, real);
  return real;
};
