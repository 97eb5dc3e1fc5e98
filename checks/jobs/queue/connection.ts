/** Connects to a NATS server, with the credentials of the environment. */
import { isIP } from "node:net";
import type { ConnectionOptions } from "@nats-io/transport-node";
import { UsageError } from "../../base/errors.ts";
import { forOption } from "../../io/files/errors.ts";
import { readText } from "../../io/files/text.ts";
import { printWarning } from "../../io/process/print-error.ts";

export interface QueueAddress {
  /** Without the settings below. It holds no secret, and may be printed. */
  readonly url: string;
  /** The seconds without a sign of life after which a worker's job goes to another. */
  readonly lease: number;
  /** The seconds for which the server keeps the jobs and results of an abandoned run. */
  readonly expiry: number;
  /** The most bytes that the jobs and results of a run may take on the server; -1 for any number. */
  readonly size: number;
  /** Whether the user gave any of them. */
  readonly hasSettings: boolean;
}

export type QueueConnection = Awaited<ReturnType<typeof connectToQueue>>;

/**
 * Once it is established, the connection is restored whenever it breaks.
 * @throws UsageError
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
  const refused = (error: unknown): UsageError => new UsageError(`${url}: ${reasonOf(error)}`);
  const nats = await transport.connect(options).catch((error: unknown) => {
    throw refused(error);
  });
  const manager = await jetstreamManager(nats).catch(async (error: unknown) => {
    await nats.close();
    throw refused(error);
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
     * Resolves to undefined if the operation may succeed later: the server is away, or another
     * process has removed the run.
     * @throws UsageError if the server refuses it.
     */
    attempt: async <T>(operation: () => Promise<T>): Promise<T | undefined> => {
      if (nats.isClosed()) throw refused((await nats.closed()) ?? "the connection was closed");
      try {
        return isUp ? await operation() : undefined;
      } catch (error) {
        if (isTransient(error)) return undefined;
        throw error instanceof UsageError ? error : refused(error);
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

/** An empty variable counts as absent: CI systems set a secret that they lack to nothing. */
const variable = (name: string): string | undefined => process.env[name] || undefined;

/** Errors name the variable and not its value, in case that is the secret itself. */
const fileIn = (name: string): string | undefined => {
  const file = variable(name);
  const why = "expected the path of a file that can be read";
  return file && forOption(name, () => readText(file), why);
};

const assertBoth = (one: string, other: string): void => {
  if ((variable(one) === undefined) !== (variable(other) === undefined))
    throw new UsageError(`set both ${one} and ${other}, or neither`);
};

const credentials = (transport: Transport): ConnectionOptions => {
  assertBoth("NATS_USER", "NATS_PASSWORD");
  const [name, other] = ["NATS_CREDS", "NATS_NKEY", "NATS_TOKEN", "NATS_USER"].filter(variable);
  if (name === undefined) return {};
  if (other !== undefined) throw new UsageError(`set either ${name} or ${other}, not both`);
  if (name === "NATS_TOKEN") return { token: variable(name)! };
  if (name === "NATS_USER") return { user: variable(name)!, pass: variable("NATS_PASSWORD")! };
  const text = `${fileIn(name)!.replaceAll("\r", "")}\n`;
  const [authenticator, expected] =
    name === "NATS_CREDS"
      ? [transport.credsAuthenticator(Buffer.from(text)), "a user's JWT and seed"]
      : [
          transport.nkeyAuthenticator(Buffer.from(/\bSU\w+/.exec(text)?.[0] ?? "")),
          "a user's seed",
        ];
  forOption(name, () => authenticator("a nonce"), `expected a file with ${expected}`);
  return { authenticator };
};

const tlsFor = ({ protocol, hostname }: URL): ConnectionOptions => {
  assertBoth("NATS_CERT", "NATS_KEY");
  const [ca, cert, key] = ["NATS_CA", "NATS_CERT", "NATS_KEY"].map(fileIn);
  const files = { ...(ca && { ca }), ...(cert && { cert }), ...(key && { key }) };
  if (protocol !== "tls:" && !variable("NATS_CA") && !variable("NATS_CERT")) return {};
  // Given only an IP address, the client would accept a certificate for `localhost`.
  const host = hostname.replaceAll(/[[\]]/g, "");
  return { tls: { ...files, ...(isIP(host) !== 0 && { host }) } };
};

const TRANSIENT =
  /^(?:Timeout|Request|JetStream(?:Status)?|(?:Stream|Consumer)NotFound)Error$|^JetStreamNotEnabled/;

const FULL = /maximum bytes exceeded/;
export const TOO_SMALL =
  "the run does not fit its size: raise ?size=BYTES in the coordinator's URL";

/** Whether a stream has refused a message for lack of room. */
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
  // The message of an OpenSSL error is mostly codes and file names.
  const { library, reason, message = error } = Object(error);
  const [text = ""] = String(library === undefined ? message : reason).split(/[:\s]*(?:\n|$)/);
  const [, advice] = ADVICE.find(([pattern]) => pattern.test(text)) ?? [];
  return advice === undefined ? text : `${text}; ${advice}`;
};
