/** `node:http` for one life: Node's own client and server, with agents that open simulated sockets. */
import http from "node:http";
import type { Life } from "../kernel/run.ts";
import { like, serverClassesOf } from "./http-server.ts";
import { openSocket } from "./net-module.ts";
import type { Socket } from "./socket.ts";
import { LIFE, subclass } from "./subclass.ts";

class SharedAgent extends http.Agent {
  declare [LIFE]: Life;

  override createConnection(...args: unknown[]): Socket {
    return openSocket(this[LIFE], ...args);
  }
}

/** The options of Node's own default agent. */
const DEFAULT_AGENT = { keepAlive: true, scheduling: "lifo", timeout: 5000 } as const;

/** Adds the agent that a request uses if its options name none. */
const withDefault = (_defaultAgent: http.Agent, [first, ...rest]: unknown[]): unknown[] => {
  if (typeof first !== "string" && !(first instanceof URL))
    return [{ _defaultAgent, ...(first as object) }, ...rest];
  const [options, callback] = typeof rest[0] === "function" ? [{}, rest[0]] : rest;
  return [first, { _defaultAgent, ...(options as object) }, callback];
};

export const httpModule = (life: Life): object => {
  const classes = serverClassesOf(life);
  const Agent = subclass(http.Agent, SharedAgent, (agent, options?: http.AgentOptions) => {
    agent[LIFE] = life;
    Reflect.apply(http.Agent, agent, [options]);
  });
  let globalAgent: http.Agent | undefined;
  const defaultAgent = (): http.Agent => (globalAgent ??= new Agent(DEFAULT_AGENT));
  const ClientRequest = subclass(
    http.ClientRequest,
    http.ClientRequest,
    (self, ...args: unknown[]) => {
      Reflect.apply(http.ClientRequest, self, withDefault(defaultAgent(), args));
    },
  );
  return {
    ...classes,
    Agent,
    ClientRequest,
    OutgoingMessage: like(http.OutgoingMessage),
    createServer: (options?: object, listener?: unknown) => new classes.Server(options, listener),
    request: (...args: unknown[]) => new ClientRequest(...args),
    get: (...args: unknown[]) => new ClientRequest(...args).end(),
    get globalAgent() {
      return defaultAgent();
    },
    set globalAgent(agent) {
      globalAgent = agent;
    },
    METHODS: [...http.METHODS],
    STATUS_CODES: { ...http.STATUS_CODES },
    maxHeaderSize: http.maxHeaderSize,
    validateHeaderName: http.validateHeaderName,
    validateHeaderValue: http.validateHeaderValue,
    setMaxIdleHTTPParsers: () => {},
  };
};
