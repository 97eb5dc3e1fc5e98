/** The assumptions of the comparison of `w.races`. */
import { grouped, listed } from "../../../base/text.ts";
import { bound, detail, open, vacuous } from "../../../results/caveats.ts";
import type { AmountOf, TextOf, TextsOf, WorldCaveatTable } from "./table.ts";

export const RACE_ASSUMPTIONS = {
  "visible-race": bound(
    ({ bodies }: { bodies: boolean }) =>
      `a race would show in status codes${bodies ? ", bodies" : ""} or PostgreSQL's tables`,
  ),
  "visible-external-race": bound(
    ({ bodies, hosts }: { bodies: boolean } & TextsOf<"hosts">) =>
      `a race would show in status codes${bodies ? ", bodies" : ""} or PostgreSQL's tables, or at ${listed(hosts, "or")}`,
  ),
  "harmless-call": bound(
    ({ endpoint }: TextOf<"endpoint">) => `${endpoint} changes nothing that matters`,
  ),
  "undoing-call": bound(
    ({ endpoint }: TextOf<"endpoint">) => `${endpoint} fully undoes the call whose id it names`,
  ),
  "idempotent-calls": bound(
    () =>
      "outside services honour idempotency keys, a repeated PUT, PATCH or DELETE and a rejected call change nothing, and their numbered ids and the headers, batching and order of calls do not matter",
  ),
  "no-retries": bound(() => [
    "no request is retried after it has called an outside service",
    "to try that, list it in `retries`, and allow a crash",
  ]),
  "unordered-redis": bound(
    () => "Redis's exact expiry times, published messages and consumer groups do not matter",
  ),
  "external-after-fault": bound(() => "after a fault, the caches in Redis do not matter"),
  "endless-work": open(
    ({ table }: TextOf<"table">) =>
      `the later work on ${table}, which was not seen to end, has no race`,
  ),
  "scheduled-writes": bound(
    ({ part }: TextOf<"part">) =>
      `what is written to ${part} even without a request does not matter`,
  ),
  "ignored-servers": open(
    ({ servers }: TextsOf<"servers">) => `the data in ${listed(servers)} does not matter`,
  ),
  "imitated-redis": open(({ host }: TextOf<"host">) => [
    `the data in ${host}, an imitation of Redis, does not matter`,
    "to compare it, use `w.redis()`",
  ]),
  "ignored-columns": bound(
    ({ columns }: TextsOf<"columns">) => `the values of ${listed(columns)} do not matter`,
  ),
  "generated-values": bound(
    ({ columns }: TextsOf<"columns">) =>
      `the exact times and random values in ${listed(columns)} do not matter`,
  ),
  "request-tally": bound(({ part }: TextOf<"part">) => `${part} only keeps track of requests`),
  "cached-keys": bound(
    ({ table }: TextOf<"table">) => `${table} is a cache, whose entries may be missing`,
  ),
  "uncompared-values": open(({ part }: TextOf<"part">) => [
    `no race shows in ${part}, which could not be compared with the serial orders`,
    `if none can, give w.races the option ignore: [${JSON.stringify(part)}]`,
  ]),
  "renamed-ids": detail(() => "rows that differ only in generated ids are interchangeable"),
  "conflict-statuses": bound(
    ({ statuses }: TextsOf<"statuses">) =>
      `a request without an effect may be refused with ${listed(statuses, "or")}`,
  ),
  "ignored-retry-reply": bound(() => "the reply to a retry does not matter"),
  "quiet-tables": bound(
    ({ ms }: AmountOf<"ms">) =>
      `a request's work is over once no table has changed for ${grouped(ms)} ms`,
  ),
  "changing-tables": open(() => "the tables can be compared although they keep changing"),
  "always-refused": open(
    ({ request }: TextOf<"request">) =>
      `${request} is meant to be refused, as it is in every serial order`,
  ),
  "always-redirected": vacuous(({ request }: TextOf<"request">) => [
    `${request} reaches the code under test, although it is redirected in every serial order`,
    "if a gate such as a login check redirects it, log in with `prepare`",
  ]),
} satisfies WorldCaveatTable;
