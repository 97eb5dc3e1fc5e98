/**
 * Connects to the NATS server of a job queue. Credentials and TLS files come from `NATS_...`
 * environment variables, and the client's errors are turned into messages with advice.
 */
import { isIP } from "node:net";
import type { ConnectionOptions } from "@nats-io/transport-node";
import { UsageError } from "../../base/errors.ts";
import { forOption } from "../../io/files/errors.ts";
import { readText } from "../../io/files/text.ts";
import { printWarning } from "../../io/process/print-error.ts";

export interface QueueAddress {
  /** The server's URL without its query string. It holds no secret, and may be printed. */
  readonly url: string;
  /** The seconds without a heartbeat after which a worker's job is given to another worker. */
  readonly lease: number;
  /** The seconds for which the server keeps the jobs and results of an abandoned command. */
  readonly expiry: number;
  /** The most bytes that one command's jobs and results may take on the server; -1 for no limit. */
  readonly size: number;
  /** Whether the user set `lease`, `expiry` or `size` in the URL. */
  readonly hasSettings: boolean;
}

export type QueueConnection = Awaited<ReturnType<typeof connectToQueue>>;

/**
 * Connects to the queue's server. Once established, the connection is restored whenever it breaks.
 * @throws UsageError if the first attempt fails, or the NATS client is not installed.
 */
export const connectToQueue = async ({ url }: QueueAddress) => {
  const [transport, { jetstreamManager }] = await loadClient();
  const options = {
    servers: new URL(url).host,
    name: "strategos",
    timeout: 10_000,
    pingInterval: 10_000,
    maxReconnectAttempts: -1,
    reconnectTimeWait: 500,
    ...credentials(transport),
    ...tlsFor(new URL(url)),
  };

  const toUsageError = (error: unknown): UsageError => new UsageError(`${url}: ${reasonOf(error)}`);
  const nats = await transport.connect(options).catch((error: unknown) => {
    throw toUsageError(error);
  });
  const manager = await jetstreamManager(nats).catch(async (error: unknown) => {
    await nats.close();
    throw toUsageError(error);
  });

  let isUp = true;
  void (async () => {
    for await (const { type } of nats.status()) {
      if (type !== (isUp ? "disconnect" : "reconnect")) continue;
      isUp = !isUp;
      printWarning(
        `${url}: ${isUp ? "connected again" : "the connection is lost; waiting for the server"}`,
      );
    }
  })();

  return {
    nats,
    manager,
    client: manager.jetstream(),
    /**
     * Runs an operation on the NATS server. Resolves to undefined if the caller should retry: the
     * server is unreachable, or another process has deleted the queue's JetStream stream.
     * @throws UsageError if the server refuses the operation.
     */
    attempt: async <T>(operation: () => Promise<T>): Promise<T | undefined> => {
      if (nats.isClosed()) throw toUsageError((await nats.closed()) ?? "the connection was closed");
      try {
        return isUp ? await operation() : undefined;
      } catch (error) {
        if (isTransient(error)) return undefined;
        throw error instanceof UsageError ? error : toUsageError(error);
      }
    },
    close: () => nats.close(),
  };
};

const loadClient = () =>
  Promise.all([import("@nats-io/transport-node"), import("@nats-io/jetstream")]).catch(
    (error: NodeJS.ErrnoException) => {
      if (error.code !== "ERR_MODULE_NOT_FOUND") throw error;
      throw new UsageError(
        "--queue needs the NATS client: npm install --save-dev @nats-io/transport-node@3 " +
          "@nats-io/jetstream@3",
      );
    },
  );

type Transport = Awaited<ReturnType<typeof loadClient>>[0];

/** Reads an environment variable. Empty counts as unset: CI systems set missing secrets to "". */
const variable = (name: string): string | undefined => process.env[name] || undefined;

/**
 * Reads the file whose path is in an environment variable. Errors name the variable and not its
 * value, in case the user has set it to the secret itself.
 */
const readFileNamedBy = (name: string): string | undefined => {
  const file = variable(name);
  const why = "expected the path of a file that can be read";
  return file && forOption(name, () => readText(file), why);
};

const assertBothOrNeither = (first: string, second: string): void => {
  if ((variable(first) === undefined) !== (variable(second) === undefined))
    throw new UsageError(`set both ${first} and ${second}, or neither`);
};

const credentials = (transport: Transport): ConnectionOptions => {
  assertBothOrNeither("NATS_USER", "NATS_PASSWORD");
  const [name, other] = ["NATS_CREDS", "NATS_NKEY", "NATS_TOKEN", "NATS_USER"].filter(variable);
  if (name === undefined) return {};
  if (other !== undefined) throw new UsageError(`set either ${name} or ${other}, not both`);
  if (name === "NATS_TOKEN") return { token: variable(name)! };
  if (name === "NATS_USER") return { user: variable(name)!, pass: variable("NATS_PASSWORD")! };

  const text = `${readFileNamedBy(name)!.replaceAll("\r", "")}\n`;
  const isCreds = name === "NATS_CREDS";
  const authenticator = isCreds
    ? transport.credsAuthenticator(Buffer.from(text))
    : transport.nkeyAuthenticator(Buffer.from(/\bSU\w+/.exec(text)?.[0] ?? ""));
  const expected = isCreds ? "a user's JWT and seed" : "a user's seed";
  // Sign a dummy challenge, so that a malformed file is reported before connecting.
  forOption(name, () => void authenticator("a nonce"), `expected a file with ${expected}`);
  return { authenticator };
};

const tlsFor = ({ protocol, hostname }: URL): ConnectionOptions => {
  assertBothOrNeither("NATS_CERT", "NATS_KEY");
  const [ca, cert, key] = ["NATS_CA", "NATS_CERT", "NATS_KEY"].map(readFileNamedBy);
  const files = { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
  if (protocol !== "tls:" && !variable("NATS_CA") && !variable("NATS_CERT")) return {};

  // Pass an IP address as `host`: otherwise the client would accept a certificate for `localhost`.
  const host = hostname.replaceAll(/[[\]]/g, "");
  return { tls: { ...files, ...(isIP(host) !== 0 && { host }) } };
};

const TRANSIENT =
  /^(?:Timeout|Request|JetStream(?:Status)?|(?:Stream|Consumer)NotFound)Error$|^JetStreamNotEnabled/;

const FULL = /maximum bytes exceeded/;
export const TOO_SMALL =
  "the run does not fit its size: raise ?size=BYTES in the coordinator's URL";

/** Whether a NATS error says that the queue's storage has no room for another message. */
export const isFull = (error: unknown): boolean => FULL.test(Object(error).message);

const isTransient = (error: unknown): boolean => {
  const { name, status, cause } = Object(error);
  if (isFull(error)) return false;
  return cause?.name !== "PermissionViolationError" && (TRANSIENT.test(name) || status === 503);
};

const ADVICE: readonly (readonly [RegExp, string])[] = [
  [/jetstream (?:is )?not enabled/i, "start the server with --jetstream"],
  [/max bytes set/, "add the most bytes of a run to the URL, as in ?size=100000000"],
  [/insufficient (?:storage )?resources|max bytes exceeds/, "try a smaller ?size=BYTES in the URL"],
  [FULL, TOO_SMALL],
  [/authorization|authentication/i, "see strategos worker --help for credentials"],
  [/certificate|alert/i, "see strategos worker --help for TLS"],
  [/refused|timeout|ENOTFOUND|EAI_AGAIN|UNREACH/i, "is a NATS server running there?"],
];

const reasonOf = (error: unknown): string => {
  // For an OpenSSL error, which has `library`, use `reason`: its message is mostly codes and paths.
  const { library, reason, message = error } = Object(error);
  const [text = ""] = String(library === undefined ? message : reason).split(/[:\s]*(?:\n|$)/);
  const [, advice] = ADVICE.find(([pattern]) => pattern.test(text)) ?? [];
  return advice === undefined ? text : `${text}; ${advice}`;
};
