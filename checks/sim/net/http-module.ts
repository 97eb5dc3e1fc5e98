/** `node:http` for one life: Node's own client and server, with agents that open simulated sockets. */
import http from "node:http";
import type { Life } from "../kernel/run.ts";
import { incomingClassOf, responseClassOf, serverClassOf } from "./http-server.ts";
import { openSocket } from "./net-module.ts";
import type { Socket } from "./socket.ts";
import { LIFE, plainSubclass, subclass } from "./subclass.ts";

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

const agentClassOf = subclass(http.Agent, SharedAgent, (agent, life, options?: object) => {
  agent[LIFE] = life;
  Reflect.apply(http.Agent, agent, [options]);
});

/** The default agent of a life, which is created on first use and can be replaced. */
const defaults = (): { agent?: http.Agent } => ({});

const defaultAgentOf = (life: Life): http.Agent =>
  (life.extension(defaults).agent ??= new (agentClassOf(life))(DEFAULT_AGENT));

const requestClassOf = subclass(
  http.ClientRequest,
  http.ClientRequest,
  (request, life, ...args: unknown[]) => {
    Reflect.apply(http.ClientRequest, request, withDefault(defaultAgentOf(life), args));
  },
);

const outgoingClassOf = plainSubclass(http.OutgoingMessage, http.OutgoingMessage);

export const httpModule = (life: Life): object => {
  const ClientRequest = requestClassOf(life);
  const Server = serverClassOf(life);
  return {
    Agent: agentClassOf(life),
    ClientRequest,
    IncomingMessage: incomingClassOf(life),
    OutgoingMessage: outgoingClassOf(life),
    Server,
    ServerResponse: responseClassOf(life),
    createServer: (options?: object, listener?: unknown) => new Server(options, listener),
    request: (...args: unknown[]) => new ClientRequest(...args),
    get: (...args: unknown[]) => new ClientRequest(...args).end(),
    get globalAgent() {
      return defaultAgentOf(life);
    },
    set globalAgent(agent) {
      life.extension(defaults).agent = agent;
    },
    METHODS: [...http.METHODS],
    STATUS_CODES: { ...http.STATUS_CODES },
    maxHeaderSize: http.maxHeaderSize,
    validateHeaderName: http.validateHeaderName,
    validateHeaderValue: http.validateHeaderValue,
    setMaxIdleHTTPParsers: () => {},
  };
};
