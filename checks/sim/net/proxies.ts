/** Leaves the result open if Node would send a request through a proxy that variables name. */
import type { Incarnation } from "../kernel/interfaces.ts";

type Variables = Readonly<Record<string, string | undefined>>;

interface Target {
  readonly host?: string | null | undefined;
  readonly port?: unknown;
}

const valueOf = (variables: Variables, name: string): string =>
  variables[name.toLowerCase()] || variables[name] || "";

const isExempt = (variables: Variables, { host, port }: Target): boolean =>
  valueOf(variables, "NO_PROXY")
    .toLowerCase()
    .split(/[\s,]+/)
    .some((entry) => {
      const suffix = `.${entry.replace(/^\*?\./, "")}`;
      const names = [`.${host}`, `.${host}:${String(port)}`];
      return entry === "*" || names.some((name) => name.endsWith(suffix));
    });

/** The variables from which `fetch` and the global agents take their proxies. */
export const proxyVariablesOf = ({ machine: { env } }: Incarnation): Variables => {
  const hasFlag = /(?:^|\s)--use-env-proxy\b/.test(env["NODE_OPTIONS"] ?? "");
  return hasFlag || env["NODE_USE_ENV_PROXY"] === "1" ? env : {};
};

/**
 * Call this when an HTTP client connects directly.
 * @param names those of the variables that can name the proxy for this connection.
 */
export const noteSkippedProxy = (
  { run, machine }: Incarnation,
  variables: Variables,
  names: readonly string[],
  target: Target,
): void => {
  const name = names.find((candidate) => valueOf(variables, candidate) !== "");
  if (name !== undefined && !isExempt(variables, target))
    run.assume({ kind: "ignored-setting", host: machine.name, setting: name }, "pass");
};
