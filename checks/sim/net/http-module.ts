/** `node:http` for one incarnation: Node's own client and server, on simulated sockets. */
import http from "node:http";
import type { Incarnation } from "../kernel/run.ts";
import { incomingClassOf, responseClassOf, serverClassOf } from "./http-server.ts";
import { openSocket } from "./net-module.ts";
import type { Socket } from "./socket.ts";
import { INCARNATION, plainSubclass, subclass } from "./subclass.ts";

class SharedAgent extends http.Agent {
  declare [INCARNATION]: Incarnation;

  override createConnection(...args: unknown[]): Socket {
    return openSocket(this[INCARNATION], ...args);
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

const agentClassOf = subclass(http.Agent, SharedAgent, (agent, incarnation, options?: object) => {
  agent[INCARNATION] = incarnation;
  Reflect.apply(http.Agent, agent, [options]);
});

/** The default agent of an incarnation, which is created on first use and can be replaced. */
const defaults = (): { agent?: http.Agent } => ({});

const defaultAgentOf = (incarnation: Incarnation): http.Agent =>
  (incarnation.extension(defaults).agent ??= new (agentClassOf(incarnation))(DEFAULT_AGENT));

const requestClassOf = subclass(
  http.ClientRequest,
  http.ClientRequest,
  (request, incarnation, ...args: unknown[]) => {
    Reflect.apply(http.ClientRequest, request, withDefault(defaultAgentOf(incarnation), args));
  },
);

const outgoingClassOf = plainSubclass(http.OutgoingMessage, http.OutgoingMessage);

/** V8 pretenures accessors, so these let go of the run when it ends. */
const withGlobalAgent = (owner: Incarnation | null, facade: object): object => {
  owner!.run.onEnd.push(() => (owner = null));
  return Object.defineProperty(facade, "globalAgent", {
    get: () => owner && defaultAgentOf(owner),
    set(agent: http.Agent) {
      if (owner !== null) owner.extension(defaults).agent = agent;
    },
    enumerable: true,
    configurable: true,
  });
};

export const httpModule = (incarnation: Incarnation): object => {
  const ClientRequest = requestClassOf(incarnation);
  const Server = serverClassOf(incarnation);
  return withGlobalAgent(incarnation, {
    Agent: agentClassOf(incarnation),
    ClientRequest,
    IncomingMessage: incomingClassOf(incarnation),
    OutgoingMessage: outgoingClassOf(incarnation),
    Server,
    ServerResponse: responseClassOf(incarnation),
    createServer: (options?: object, listener?: unknown) => new Server(options, listener),
    request: (...args: unknown[]) => new ClientRequest(...args),
    get: (...args: unknown[]) => new ClientRequest(...args).end(),
    METHODS: [...http.METHODS],
    STATUS_CODES: { ...http.STATUS_CODES },
    maxHeaderSize: http.maxHeaderSize,
    validateHeaderName: http.validateHeaderName,
    validateHeaderValue: http.validateHeaderValue,
    setMaxIdleHTTPParsers: () => {},
  });
};
