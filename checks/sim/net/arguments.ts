/** The argument forms that `connect` and `listen` share. */
import { inspect } from "node:util";
import { nodeError } from "./errors.ts";

export interface Place {
  readonly port?: unknown;
  readonly host?: string | undefined;
  readonly path?: string | null | undefined;
}

/** Reads `(options, callback)`, `(path, callback)` or `(port, host, callback)`. */
export const normalize = <T extends Place>(
  args: readonly unknown[],
): [options: Partial<T>, callback: (() => void) | null] => {
  const [first, second] = args;
  const last = args.at(-1);
  const callback = typeof last === "function" ? (last as () => void) : null;
  if (typeof first === "object" && first !== null) return [first, callback];
  const options: Place =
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
