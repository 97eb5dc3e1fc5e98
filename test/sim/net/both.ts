/** Runs one script on Node's own modules, over loopback, and in a simulated host. */
import { type EventEmitter, once } from "node:events";
import http from "node:http";
import http2 from "node:http2";
import https from "node:https";
import net from "node:net";
import tls from "node:tls";
import { expect } from "vitest";
import { inHost } from "../../support/worlds.ts";

export const HOST = "127.0.0.1";

export interface Kit {
  readonly net: typeof net;
  readonly tls: typeof tls;
  readonly http: typeof http;
  readonly https: typeof https;
  readonly http2: typeof http2;
  /** Starts a server on a free port, which it returns. The server is closed after the script. */
  readonly serve: (server: net.Server) => Promise<number>;
}

export type Script = (kit: Kit) => Promise<unknown>;

const play = async (script: Script, modules: Omit<Kit, "serve">): Promise<unknown> => {
  const servers: (net.Server & { closeAllConnections?: () => void })[] = [];
  const serve = async (server: net.Server): Promise<number> => {
    servers.push(server);
    await once(server.listen(0, HOST), "listening");
    return (server.address() as net.AddressInfo).port;
  };
  try {
    return await script({ ...modules, serve });
  } finally {
    for (const server of servers) {
      server.close();
      server.closeAllConnections?.();
    }
  }
};

export const onLoopback = (script: Script): Promise<unknown> =>
  play(script, { net, tls, http, https, http2 });

export const simulated = (script: Script): Promise<unknown> =>
  inHost(async (host) =>
    play(script, {
      net: await host.import("node:net"),
      tls: await host.import("node:tls"),
      http: await host.import("node:http"),
      https: await host.import("node:https"),
      http2: await host.import("node:http2"),
    }),
  );

export const expectSame = async (script: Script): Promise<void> => {
  const real = await onLoopback(script);
  expect(real).toBeDefined();
  expect(await simulated(script)).toEqual(real);
};

/** An error without what differs between two runs, or between operating systems. */
export const shapeOf = (error: unknown): unknown => {
  if (!(error instanceof Error)) return error;
  const { name, message, code, syscall, cause } = error as NodeJS.ErrnoException;
  return { name, message: message.replace(/:\d+/, ":PORT"), code, syscall, cause: shapeOf(cause) };
};

export const thrownBy = (action: () => unknown): unknown => {
  try {
    return void action();
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? (error as Error).name;
  }
};

const EVENTS = "connect ready response data end finish timeout aborted error close".split(" ");

/** The events of a socket or a message, up to `close`. */
export const eventsOf = (emitter: EventEmitter): Promise<unknown[]> =>
  new Promise((resolve) => {
    const events: unknown[] = [];
    const shown = (value: unknown): unknown => {
      if (value instanceof Error || typeof value !== "object") return shapeOf(value);
      return Buffer.isBuffer(value) ? value.toString() : "object";
    };
    for (const name of EVENTS) emitter.on(name, (value) => events.push([name, shown(value)]));
    emitter.on("close", () => resolve(events));
  });
