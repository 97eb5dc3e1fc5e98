/**
 * The names and IP addresses of hosts, and the forms in which `connect` and `listen` take them. No
 * name ever reaches a real resolver.
 */
import { isIP } from "node:net";
import { inspect } from "node:util";
import { deepStack } from "../kernel/log.ts";
import type { Incarnation, Machine, Run } from "../kernel/interfaces.ts";
import { nodeError } from "./errors.ts";

export const LOOPBACK = "127.0.0.1";

/** The IPv4 address of a host. The first host of a world has 10.0.0.1, the second 10.0.0.2. */
export const addressOf = ({ id }: Machine): string => `10.0.${id >> 8}.${id & 255}`;

export const isLoopback = (address: string): boolean =>
  address.startsWith("127.") || address === "::1";

export const isWildcard = (address: string): boolean => address === "::" || address === "0.0.0.0";

/**
 * Resolves a host name to its IP address; null if it is unknown. An IP address resolves to itself.
 */
export const resolveHostName = (run: Run, name: string): string | null => {
  const key = name.toLowerCase().replace(/\.$/, "");
  if (key === "localhost") return LOOPBACK;
  const machine = run.machines.get(key);
  if (machine !== undefined) return addressOf(machine);
  return isIP(name) === 0 ? null : name;
};

/**
 * The machine that `from` reaches at an IP address, which for a loopback address is `from` itself.
 */
export const machineAt = (from: Machine, address: string): Machine | null => {
  if (isLoopback(address) || isWildcard(address)) return from;
  for (const machine of from.run.machines.values())
    if (addressOf(machine) === address) return machine;
  return null;
};

/**
 * Warns that a host connects to a name that the world lacks. That is usually a typo, and the
 * properties could then hold only because nothing happens.
 */
export const warnOfUnknownHost = ({ run, machine }: Incarnation, host: string): void => {
  const hosts = [...run.machines.values()].filter(({ main }) => main !== null);
  const names = hosts.map(({ name }) => name);
  const isOutside = isIP(host) === 0 && host.includes(".");
  run.warn(
    { kind: "unknown-host", host: machine.name, target: host, known: names, isOutside },
    deepStack,
  );
};

export interface SocketAddressOptions {
  readonly port?: unknown;
  readonly host?: string | undefined;
  readonly path?: string | null | undefined;
}

/**
 * Parses the arguments of `connect` or `listen`, which may be `(options, callback)`,
 * `(path, callback)` or `(port, host, callback)`.
 */
export const parseSocketArguments = <T extends SocketAddressOptions>(
  args: readonly unknown[],
): [options: Partial<T>, callback: (() => void) | null] => {
  const [first, second] = args;
  const last = args.at(-1);
  const callback = typeof last === "function" ? (last as () => void) : null;
  if (typeof first === "object" && first !== null) return [first, callback];

  const options: SocketAddressOptions =
    typeof first === "string" && !(Number(first) >= 0)
      ? { path: first }
      : {
          port: first === callback ? undefined : first,
          host: typeof second === "string" ? second : undefined,
        };
  return [options as T, callback];
};

export const portOf = (port: unknown): number => {
  const isNumeric = typeof port === "number" || (typeof port === "string" && port.trim() !== "");
  const number = isNumeric ? Number(port) : NaN;
  if (Number.isInteger(number) && number >= 0 && number < 65_536) return number;

  const message = `Port should be >= 0 and < 65536. Received type ${typeof port} (${inspect(port)}).`;
  throw nodeError("ERR_SOCKET_BAD_PORT", message, RangeError);
};
