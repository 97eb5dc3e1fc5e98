/** The parts of Node that undici uses for I/O. Each call acts for the process that is running. */
import http2 from "node:http2";
import net from "node:net";
import { nextTick } from "node:process";
import { currentIncarnation } from "../../kernel/context.ts";
import { limitHandshake } from "../../net/connect-timeouts.ts";
import { http2Module } from "../../net/http2/module.ts";
import { openSocket } from "../../net/net-module.ts";
import { noteSkippedProxy, proxyVariablesOf } from "../../net/proxies.ts";
import { type Socket, STATE } from "../../net/socket.ts";
import { openTlsSocket } from "../../net/tls-socket.ts";
import { PLATFORM, processOf } from "../process.ts";
import { currentCaller } from "./callers.ts";

/** Creates the list of the sockets that undici has opened in a run. */
export const createUndiciSockets = (): Socket[] => [];

const connectBy =
  (open: typeof openSocket, proxies: readonly string[]) =>
  (options: object): Socket => {
    const incarnation = currentIncarnation()!;
    noteSkippedProxy(incarnation, proxyVariablesOf(incarnation), proxies, options);
    const socket = open(incarnation, options);
    socket[STATE].caller = currentCaller();
    incarnation.run.extension(createUndiciSockets).push(socket);
    return socket;
  };

export const SIMULATED_MODULES: Readonly<Record<string, object>> = {
  net: {
    isIP: net.isIP,
    isIPv4: net.isIPv4,
    isIPv6: net.isIPv6,
    connect: connectBy(openSocket, ["HTTP_PROXY"]),
  },
  tls: {
    connect: connectBy(
      (...args) => limitHandshake(openTlsSocket(...args), "secureConnect"),
      ["HTTPS_PROXY", "HTTP_PROXY"],
    ),
  },
  http2: {
    constants: http2.constants,
    connect: (...args: unknown[]): unknown =>
      Reflect.get(currentIncarnation()!.extension(http2Module), "connect")(...args),
  },
};

const createWarnings = (): Set<unknown> => new Set();

export const simulatedProcess = {
  platform: PLATFORM.platform,
  arch: PLATFORM.arch,
  env: {},
  versions: { icu: process.versions["icu"] },
  nextTick,
  /** Gives each warning once in each process. */
  emitWarning: (warning: unknown, ...details: unknown[]): void => {
    const incarnation = currentIncarnation()!;
    const warnings = incarnation.extension(createWarnings);
    if (warnings.has(warning)) return;
    warnings.add(warning);
    Reflect.get(processOf(incarnation), "emitWarning")(warning, ...details);
  },
};
