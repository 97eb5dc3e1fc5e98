/** The simulated `node:dns`. It resolves the name of each host of the world to one IPv4 address. */
import { ADDRCONFIG, ALL, V4MAPPED } from "node:dns";
import { isIP } from "node:net";
import { promisify } from "node:util";
import { invalidArgValue } from "@jsonjoy.com/fs-node-utils/lib/argErrors.js";
import { validateOneOf } from "@jsonjoy.com/fs-node-utils/lib/validators.js";
import { deliverFromThreadPool } from "../builtins/thread-pool.ts";
import type { Incarnation } from "../kernel/interfaces.ts";
import { unsupportedFeature } from "../kernel/refusal-reason.ts";
import { LOOPBACK, machineAt, resolveHostName } from "./addresses.ts";
import { nodeError, hostNotFoundError } from "./errors.ts";

interface Options {
  readonly all?: boolean;
  readonly hints?: number;
  readonly order?: string;
  readonly ttl?: boolean;
  readonly family?: number | string;
}

/** Computes the answer to a DNS query. A failure is returned as an `Error`, not thrown. */
type Query = (incarnation: Incarnation, name: string, options?: unknown) => unknown;
type Callback = (error: unknown, ...results: unknown[]) => void;

const lookup: Query = ({ run }, name, options) => {
  const {
    all,
    family,
    order,
    hints = 0,
  }: Options = typeof options === "number" ? { family: options } : (options ?? {});
  validateOneOf(family ?? 0, "options.family", [0, 4, 6, "IPv4", "IPv6"]);
  validateOneOf(order ?? "verbatim", "options.order", ["verbatim", "ipv4first", "ipv6first"]);
  if (hints & ~(ADDRCONFIG | ALL | V4MAPPED)) throw invalidArgValue("hints", hints);
  const found = resolveHostName(run, name);
  const needsV6 = (family === 6 || family === "IPv6") && isIP(name) === 0;
  if (found === null || (needsV6 && found !== LOOPBACK)) return hostNotFoundError(name);

  const address = needsV6 ? "::1" : found;
  const answer = { address, family: isIP(address) };
  return all ? [answer] : answer;
};

const queryError = (syscall: string, code: string, hostname: string): Error =>
  Object.assign(new Error(`${syscall} ${code} ${hostname}`), { code, syscall, hostname });

/** The suffixes of `dns.resolve4`, `dns.resolveMx` and so on. Only `resolve4` finds records. */
const METHOD_SUFFIXES = ["4", "6", "Caa", "Cname", "Mx", "Naptr", "Ns", "Ptr", "Soa", "Srv", "Txt"];
const RECORD_TYPES = ["A", "Aaaa", ...METHOD_SUFFIXES.slice(2)];

const recordQuery =
  (type: string): Query =>
  ({ run }, name, options) => {
    const address = isIP(name) === 0 ? resolveHostName(run, name) : null;
    if (address === null) return queryError(`query${type}`, "ENOTFOUND", name);
    if (type !== "A") return queryError(`query${type}`, "ENODATA", name);
    return [(options as Options | undefined)?.ttl ? { address, ttl: 0 } : address];
  };

const QUERIES: Readonly<Record<string, Query>> = {
  ...Object.fromEntries(
    METHOD_SUFFIXES.map((kind, index) => [`resolve${kind}`, recordQuery(RECORD_TYPES[index]!)]),
  ),
  resolve: (incarnation, name, requestedType = "A") => {
    const type = RECORD_TYPES.find((candidate) => candidate.toUpperCase() === requestedType);
    if (type === undefined)
      return incarnation.refuse(
        unsupportedFeature(`DNS records of type ${String(requestedType)} are not simulated`),
      );
    return recordQuery(type)(incarnation, name);
  },
  reverse: ({ machine }, address) => {
    const name = machineAt(machine, address)?.name;
    return name === undefined ? queryError("getHostByAddr", "ENOTFOUND", address) : [name];
  },
};

const runQuery = (
  incarnation: Incarnation,
  query: Query,
  name: string,
  options: unknown,
  done: Callback,
): void => {
  if (typeof name !== "string" || typeof done !== "function") {
    const message = "A query needs a name of type string, and a callback of type function";
    throw nodeError("ERR_INVALID_ARG_TYPE", message, TypeError);
  }

  const answer = query(incarnation, name, options);
  const respond = (): void => (answer instanceof Error ? done(answer) : done(null, answer));
  if (query === lookup && isIP(name) !== 0 && incarnation.run.compatibility.looksUpAddressesInTick)
    process.nextTick(respond);
  else deliverFromThreadPool(incarnation, `DNS answers for ${name}`, respond);
};

const promiseForm = (incarnation: Incarnation, query: Query) => (name: string, options?: unknown) =>
  new Promise((fulfil, reject) =>
    runQuery(incarnation, query, name, options, (error, answer) =>
      error ? reject(error) : fulfil(answer),
    ),
  );

const callbackForm = (incarnation: Incarnation, query: Query) => {
  const method = (name: string, ...rest: unknown[]): void => {
    const done = rest.pop() as Callback;
    // For a single result, the callback of `lookup` takes `(error, address, family)`.
    const spread: Callback = (error, answer) =>
      error
        ? done(error)
        : done(null, ...(Array.isArray(answer) ? [answer] : Object.values(answer!)));
    runQuery(incarnation, query, name, rest[0], typeof done === "function" ? spread : done);
  };
  return Object.assign(method, { [promisify.custom]: promiseForm(incarnation, query) });
};

type Wrap = (incarnation: Incarnation, query: Query) => unknown;

const moduleOf = (incarnation: Incarnation, wrap: Wrap): object => {
  let servers: readonly string[] = [];
  let order = "verbatim";
  const methods = {
    ...Object.fromEntries(
      Object.entries(QUERIES).map(([key, query]) => [key, wrap(incarnation, query)]),
    ),
    getServers: () => [...servers],
    setServers: (newServers: readonly string[]) => void (servers = [...newServers]),
  };

  class Resolver {
    setLocalAddress(): void {}

    cancel(): void {
      incarnation.refuse(unsupportedFeature("cancelling DNS queries is not simulated"));
    }
  }
  Object.assign(Resolver.prototype, methods);

  return {
    ...methods,
    Resolver,
    lookup: wrap(incarnation, lookup),
    getDefaultResultOrder: () => order,
    setDefaultResultOrder: (newOrder: string) => void (order = newOrder),
  };
};

export const dnsPromisesModule = (incarnation: Incarnation): object =>
  moduleOf(incarnation, promiseForm);

/** Creates a process's `node:dns`. The module loader adds the property `promises`. */
export const dnsModule = (incarnation: Incarnation): object => moduleOf(incarnation, callbackForm);
