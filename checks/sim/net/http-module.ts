/** The simulated `node:http` and `node:https`: Node's own implementation on simulated sockets. */
import http from "node:http";
import https from "node:https";
import type { Incarnation } from "../kernel/interfaces.ts";
import {
  httpsServerClassOf,
  incomingClassOf,
  responseClassOf,
  serverClassOf,
} from "./http-server.ts";
import { openSocket } from "./net-module.ts";
import { noteSkippedProxy, proxyVariablesOf } from "./proxies.ts";
import type { Socket } from "./socket.ts";
import { INCARNATION, plainSubclass, subclass } from "./subclass.ts";
import { openTlsSocket } from "./tls-socket.ts";

/** The agents that Node creates itself, and that follow `NODE_USE_ENV_PROXY`. */
const defaultAgents = new WeakSet<http.Agent>();

const checkProxy = (agent: SharedAgent | SharedHttpsAgent, name: string, target: unknown): void => {
  const incarnation = agent[INCARNATION];
  const { proxyEnv = {} }: http.AgentOptions = Reflect.get(agent, "options");
  const variables = defaultAgents.has(agent) ? proxyVariablesOf(incarnation) : proxyEnv;
  noteSkippedProxy(incarnation, Object(variables), [name], Object(target));
};

/**
 * An HTTP agent that opens simulated sockets. All simulated processes share this base class, but
 * each sees only its own subclass, so that its patches affect no other process (`subclass.ts`).
 */
class SharedAgent extends http.Agent {
  declare [INCARNATION]: Incarnation;

  override createConnection(...args: unknown[]): Socket {
    checkProxy(this, "HTTP_PROXY", args[0]);
    return openSocket(this[INCARNATION], ...args);
  }
}

/** The common base of each simulated process's own `https.Agent`. Opens simulated TLS sockets. */
class SharedHttpsAgent extends https.Agent {
  declare [INCARNATION]: Incarnation;

  override createConnection(...args: unknown[]): Socket {
    checkProxy(this, "HTTPS_PROXY", args[0]);
    return openTlsSocket(
      this[INCARNATION],
      ...args.filter((argument) => typeof argument !== "function"),
    );
  }
}

/** The options of Node's own default agent. */
const DEFAULT_AGENT = { keepAlive: true, scheduling: "lifo", timeout: 5000 } as const;

/** Adds to the arguments of `http.request` the agent to use if its options name none. */
const withDefaultAgent = (_defaultAgent: http.Agent, [first, ...rest]: unknown[]): unknown[] => {
  if (typeof first !== "string" && !(first instanceof URL))
    return [{ _defaultAgent, ...(first as object) }, ...rest];
  const [options, callback] = typeof rest[0] === "function" ? [{}, rest[0]] : rest;
  return [first, { _defaultAgent, ...(options as object) }, callback];
};

/**
 * Returns functions that give each simulated process its own `Agent` class and `globalAgent`, so
 * that processes share neither connections nor patches.
 * @param Real Node's `http.Agent` or `https.Agent`.
 * @param Shared the simulated agent, which each process's class extends.
 */
const agentsOf = (Real: typeof http.Agent, Shared: typeof SharedAgent) => {
  const classOf = subclass(Real, Shared, (agent, incarnation, options?: object) => {
    agent[INCARNATION] = incarnation;
    Reflect.apply(Real, agent, [options]);
  });

  /** Holds a process's `globalAgent`, which is created on first use and can be replaced. */
  const defaults = (): { agent?: http.Agent } => ({});
  const createDefault = (incarnation: Incarnation): http.Agent => {
    const agent = new (classOf(incarnation))(DEFAULT_AGENT);
    defaultAgents.add(agent);
    return agent;
  };
  const defaultOf = (incarnation: Incarnation): http.Agent =>
    (incarnation.extension(defaults).agent ??= createDefault(incarnation));

  /**
   * Defines the accessor `globalAgent` on a simulated process's HTTP module. V8 allocates accessors
   * in its old generation, which is seldom collected. So `owner` is set to null when the run ends,
   * or the accessor would keep the whole run in memory.
   */
  const addTo = (owner: Incarnation | null, facade: object): object => {
    owner!.run.onEnd.push(() => (owner = null));
    return Object.defineProperty(facade, "globalAgent", {
      get: () => owner && defaultOf(owner),
      set(agent: http.Agent) {
        if (owner !== null) owner.extension(defaults).agent = agent;
      },
      enumerable: true,
      configurable: true,
    });
  };

  return { classOf, defaultOf, addTo };
};

const plainAgents = agentsOf(http.Agent, SharedAgent);
const secureAgents = agentsOf(https.Agent, SharedHttpsAgent);

const requestClassOf = subclass(
  http.ClientRequest,
  http.ClientRequest,
  (request, incarnation, ...args: unknown[]) => {
    Reflect.apply(
      http.ClientRequest,
      request,
      withDefaultAgent(plainAgents.defaultOf(incarnation), args),
    );
  },
);

const outgoingClassOf = plainSubclass(http.OutgoingMessage, http.OutgoingMessage);

/** The exports of `node:http` that only compute, and that not every release of Node 26 has. */
const PURE_EXPORTS = Object.fromEntries(
  ["isValidHeaderName", "isValidHeaderValue", "websocketMask", "websocketUnmask"]
    .filter((name) => name in http)
    .map((name) => [name, Reflect.get(http, name)]),
);

/** The classes that `node:http` has in common with the global scope. They are loaded on first use. */
const WEB_SOCKET_CLASSES: PropertyDescriptorMap = Object.fromEntries(
  ["CloseEvent", "MessageEvent", "WebSocket"].map((name) => [
    name,
    { get: () => Reflect.get(globalThis, name), enumerable: true, configurable: true },
  ]),
);

export const httpModule = (incarnation: Incarnation): object => {
  const ClientRequest = requestClassOf(incarnation);
  const Server = serverClassOf(incarnation);
  const facade = plainAgents.addTo(incarnation, {
    Agent: plainAgents.classOf(incarnation),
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
    ...PURE_EXPORTS,
  });
  return Object.defineProperties(facade, WEB_SOCKET_CLASSES);
};

export const httpsModule = (incarnation: Incarnation): object => {
  const Server = httpsServerClassOf(incarnation);
  const request = (...args: unknown[]): http.ClientRequest =>
    new (requestClassOf(incarnation))(
      ...withDefaultAgent(secureAgents.defaultOf(incarnation), args),
    );
  return secureAgents.addTo(incarnation, {
    Agent: secureAgents.classOf(incarnation),
    Server,
    createServer: (options?: object, listener?: unknown) => new Server(options, listener),
    request,
    get: (...args: unknown[]) => request(...args).end(),
  });
};
