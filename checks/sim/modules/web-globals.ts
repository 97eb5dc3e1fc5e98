/** The globals that Node has taken from browsers, and that would show or reach the real machine. */
import type { Incarnation } from "../kernel/interfaces.ts";
import { CORES } from "./os.ts";
import { OLDEST_NODE } from "../../base/oldest-node.ts";
import { refusingModule } from "./stand-ins.ts";

/**
 * Creates a stand-in for the Web Locks API. Hiding the API would make a package take a path that it
 * does not take in Node.
 */
export const createLocks = (): object => refusingModule("navigator.locks", "query request");

const createNavigator = (): object => ({
  hardwareConcurrency: CORES,
  language: "en-US",
  languages: ["en-US"],
  locks: createLocks(),
  platform: "Linux x86_64",
  userAgent: `Node.js/${OLDEST_NODE}`,
});

/** Node's own client would open a real socket, whereas that of a package opens a simulated one. */
const createWebSocket = (incarnation: Incarnation): object => {
  const advice = "in the host, assign that of the package ws or undici to globalThis.WebSocket";
  function WebSocket(): never {
    return incarnation.refuse(`Node's WebSocket is not simulated: ${advice}`);
  }
  return Object.assign(WebSocket, { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 });
};

/** For each of these globals, the function that creates a simulated process's own value. */
export const WEB_GLOBALS: ReadonlyMap<string, (incarnation: Incarnation) => object> = new Map([
  ["navigator", createNavigator],
  ["WebSocket", createWebSocket],
]);
