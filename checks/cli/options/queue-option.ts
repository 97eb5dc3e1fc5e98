/** The option `--queue`, which names a NATS server. */
import { Option } from "commander";
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";
import type { QueueAddress } from "../../jobs/queue/connection.ts";
import { once, whole } from "./values.ts";

export interface QueueFlags {
  readonly queue?: QueueAddress;
}

const SETTINGS = { lease: 30, expiry: 7 * 24 * 3_600, size: -1 };

export const queueOption = (help: string): Option =>
  new Option("--queue <URL>", help).argParser(once("--queue", addressOf));

/** The option of a command whose jobs can go to workers. */
export const coordinatorOption = (jobs: string): Option =>
  queueOption(
    `${jobs} to other machines, through the NATS server at URL (see strategos worker --help)`,
  ).conflicts(["jobs", "workers", "watch", "replay", "checkpoint"]);

/** Its errors do not repeat the URL, which may hold a secret. */
const addressOf = (text: string): QueueAddress => {
  if (text.includes("@"))
    throw new UsageError(
      "--queue: other users can read a command line, so keep credentials out of the URL: set " +
        "NATS_USER and NATS_PASSWORD, NATS_TOKEN, NATS_NKEY or NATS_CREDS",
    );
  if (!/^(?:nats|tls):\/\/[^/?#,]+\/?(?:\?[^#]*)?$/.test(text) || !URL.canParse(text))
    throw new UsageError("--queue: expected nats://HOST[:PORT], or tls://HOST[:PORT]");
  const { protocol, host, searchParams } = new URL(text);
  const given = [...searchParams].map(([name, value]) => {
    if (!Object.hasOwn(SETTINGS, name))
      throw new UsageError(`--queue: ${unknownName("setting", name, Object.keys(SETTINGS))}`);
    return [name, whole(`--queue: ${name}`, 1)(value)];
  });
  const [url, hasSettings] = [`${protocol}//${host}`, given.length > 0];
  return { url, hasSettings, ...SETTINGS, ...Object.fromEntries(given) };
};
