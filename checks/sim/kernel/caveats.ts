/**
 * The assumptions and warnings of a world's verdict. The simulator records each as a kind with its
 * details, and only these tables word and classify them. Users' scripts read the texts, and their
 * worlds name the kinds in `accepts`, so keep both as they are.
 */
import { groupedBy } from "../../base/collections.ts";
import { unknownName } from "../../base/names.ts";
import { grouped, listed } from "../../base/text.ts";
import { bound, type Caveat, type CaveatKind, detail, open } from "../../results/caveats.ts";
import type { WorldFault } from "../../results/constants.ts";
import { faultCountText } from "../../results/faults.ts";
import type { SpentBudget } from "../../results/world-report.ts";

type Text<Key extends string> = Readonly<Record<Key, string>>;
type Texts<Key extends string> = Readonly<Record<Key, readonly string[]>>;
type Amount<Key extends string> = Readonly<Record<Key, number>>;

type Wording = string | readonly [text: string, remedy: string];
type Table = Readonly<Record<string, CaveatKind<(details: never) => Wording>>>;

/** Each text completes the phrase "assuming that". */
const ASSUMPTIONS = {
  /** Worded outside the simulator: by a user's driver or glue, or by the check of a history or of logs. */
  external: bound(({ text }: Text<"text">) => text),
  "unread-host": bound(({ host }: Text<"host">) => [
    `${host} follows the model, although none of its lines was read as a step in any run`,
    "log each step as a JSON object with `on`, or translate its lines with a mapping",
  ]),

  // The extent of the search.
  "unspent-budget": bound((spent: { fault: WorldFault; hosts: string | null; most: number }) => [
    `no violation needs more than ${faultCountText(spent.fault, spent.most, spent.hosts)}, the most in any run`,
    "more `runs` or a longer `duration` may reach more",
  ]),
  "spent-time": bound(({ made, planned }: Amount<"made" | "planned">) => [
    `no violation needs more than the ${grouped(made)} of ${grouped(planned)} runs for which there was time`,
    "raise `timeBudget` for the rest",
  ]),
  "running-hosts": bound(({ hosts }: Texts<"hosts">) => [
    `nothing fails later in the function of ${listed(hosts, "or")}, which the end of each run has cut off`,
    "if it is meant to return, raise `duration`",
  ]),
  "single-host-sides": bound(() => [
    "a partition isolates only one host",
    "to try larger groups, list the budget's `sides`",
  ]),
  "sampled-sides": bound(() => "the random runs suffice for partitions that cut off several hosts"),
  "quiet-set-up": bound(
    () => "nothing goes wrong during set-up, which `exploreSetUp: true` would check",
  ),
  "no-connect-timeout": bound(() => [
    "no delay ends a host with an uncaught connect timeout of fetch",
    "to test that, set `delays`",
  ]),

  // Modules and applications.
  "missing-addon": bound(
    ({ name }: Text<"name">) => `the code works alike without its native add-ons (${name})`,
  ),
  "missing-binding": bound(
    ({ loader, name }: Text<"loader" | "name">) =>
      `the code works alike although process.${loader} cannot load "${name}"`,
  ),
  "pure-addon": detail(
    ({ name }: Text<"name">) =>
      `the native add-on of ${name} only computes, without state, I/O, a clock or randomness`,
  ),
  "pino-transports": detail(
    () => "nothing depends on pino's transports (thread-stream), whose lines are only printed",
  ),
  "prisma-engine": bound(
    () =>
      "Prisma's native query engine behaves like its WebAssembly build with a driver adapter, which replaces it",
  ),
  "undeclared-variable": open(
    ({ name, file }: Text<"name" | "file">) =>
      `the variable ${name} keeps no state: hosts share it, since ${file} does not declare it`,
  ),
  "guessed-metadata": detail(() => [
    "in decorator metadata, a type that is neither a class nor an enum is Object",
    "for exact metadata, install typescript, and include the files in tsconfig.json",
  ]),
  "ignored-hooks": detail(
    () =>
      "the code works alike without its hooks into the loading of modules, such as tracing agents install",
  ),
  replacement: bound(
    ({ name, substitute }: Text<"name" | "substitute">) =>
      `${name} behaves like ${substitute}, which replaces it`,
  ),
  "unrestored-built-in": open(
    ({ name }: Text<"name">) =>
      `no run depends on what another has done to ${name}, which cannot be undone`,
  ),
  "shared-module": open(({ names }: Texts<"names">) => [
    `the state of ${listed(names)} does not matter, which all hosts share and a crash does not erase`,
    "load the code with host.import",
  ]),
  "unpatched-function": open(
    ({ name }: Text<"name">) => `${name} needs no simulation: it was taken before the search began`,
  ),
  "project-folder": detail(
    ({ host, cwd }: Text<"host" | "cwd">) =>
      `${host} runs in its project's folder, as with { cwd: ${JSON.stringify(cwd)} }, since it needs a file there`,
  ),
  service: bound(
    ({ hostname }: Text<"hostname">) => `${hostname} behaves like the function that answers for it`,
  ),
  "replaced-migrator": bound(
    ({ step, replaces }: Text<"step" | "replaces">) =>
      `running ${step} can stand for \`${replaces}\``,
  ),
  "restricted-migrator": bound(
    ({ step, action }: Text<"step" | "action">) => `\`${step}\` does not need to ${action}`,
  ),
  "valid-certificates": bound(
    () => "every TLS peer has a valid certificate: none is checked, and none can be read",
  ),

  // Disks.
  "silent-watchers": bound(
    ({ host }: Text<"host">) => `no file changes that ${host} watches: its watchers never fire`,
  ),
  "missed-change": open(({ host, path }: Text<"host" | "path">) => [
    `${host} need not react when ${path} changes, as it did: its watchers never fire`,
    "to test its reaction, call that from the world",
  ]),
  "ordered-directory": bound(() => "the changes to a directory reach the disk in order"),
  "no-disk-interleaving": bound(
    () => "no other host uses the disk between the synchronous calls of one step",
  ),
  "no-disk-overlap": bound(
    () => "no asynchronous disk call takes effect during a step that uses the same file",
  ),
  "slow-after-step": bound(
    () => "a slow synchronous disk call delays only the later steps of its host",
  ),
  "no-denied-access": detail(() => "the permissions of a file never deny access to it"),

  // Any real server. `ofDriver` is the driver's own `assumption`.
  "atomic-server": bound(
    ({ server, ofDriver }: { server: string; ofDriver: string | undefined }) =>
      `a statement in ${server} runs without interleaving until it ends or blocks, ` +
      `${ofDriver === undefined ? "" : `${ofDriver}, `}and TCP does not cut its reply`,
  ),
  "uncut-replies": detail(({ server }: Text<"server">) => `TCP does not cut a reply of ${server}`),
  "atomic-statements": bound(
    ({ server, statements }: Text<"server"> & Texts<"statements">) =>
      `these statements in ${server} run without interleaving until they end, block or reach a ` +
      `preemption point: ${statements.join("; ")}`,
  ),
  "blocked-goal": detail(
    ({ property }: Text<"property">) => `"${property}" is false while a lock blocks its query`,
  ),
  "blocked-invariants": open(
    ({ server }: Text<"server">) =>
      `the properties hold while a lock in ${server} blocks their queries`,
  ),

  // PostgreSQL.
  "one-session": bound(
    ({ server }: Text<"server">) =>
      `no two transactions in ${server} overlap, or wait for another connection, since PGlite has one session`,
  ),
  "lock-order": bound(
    ({ server }: Text<"server">) => `no statement overtakes one that has got its lock in ${server}`,
  ),
  "id-order": bound(
    ({ server }: Text<"server">) =>
      `no insert in ${server} is overtaken between taking its serial id and its transaction id (xmin)`,
  ),
  "skipped-grants": bound(
    ({ role }: Text<"role">) =>
      `the schema's skipped owners and grants for the role ${role} do not matter`,
  ),
  "created-role": bound(
    ({ role }: Text<"role">) =>
      `the role ${role}, which the schema does not create, has only the rights that the schema gives it`,
  ),
  "row-security": open(
    ({ tables }: Texts<"tables">) =>
      `the application's login bypasses row-level security on ${listed(tables)}, as it does here`,
  ),
  "uncaught-lock-errors": bound(() => "no PL/pgSQL handler catches a deadlock or a lock timeout"),
  "no-transaction-timeout": bound(() => "no transaction reaches its transaction_timeout"),
  "unknown-timeout": open(
    ({ statement }: Text<"statement">) => `no timeout expires that is set by: ${statement}`,
  ),
  "uncontrolled-sql": open(
    ({ name, statement }: Text<"name" | "statement">) =>
      `${name} needs no simulation in: ${statement}`,
  ),
  "ascii-case": detail(() => "only ASCII letters have a case, as in the locale C"),
  "c-locale": bound(() => [
    "PostgreSQL knows only ASCII letters, as in the locale C",
    'for others, set locale: "C.UTF-8"',
  ]),
  "icu-locale": bound(
    ({ tag, locale }: Text<"tag" | "locale">) =>
      `ICU's locale ${tag} sorts like ${locale}, which the server lacks`,
  ),

  // Redis.
  "durable-redis": bound(({ server }: Text<"server">) => `${server} loses no write in a crash`),
  "volatile-reply": open(
    ({ command }: Text<"command">) =>
      `nothing depends on the reply to Redis's ${command}, which does not follow the simulation`,
  ),
  "unknown-command": open(
    ({ command }: Text<"command">) =>
      `Redis's ${command}, which the simulator does not know, acts as on your server and reads no clock`,
  ),
  "rejected-command": bound(
    ({ command, reason }: Text<"command" | "reason">) =>
      `your server rejects Redis's ${command} too (${reason})`,
  ),
  "uncontrolled-lua": open(
    ({ name }: Text<"name">) => `${name} in a script of Redis needs no simulation`,
  ),
  "partial-info": detail(() => "nothing depends on the statistics that Redis's INFO leaves out"),
  "key-order": bound(
    () => "nothing depends on the order of keys or members, and no scan repeats one",
  ),

  // The contract of `consensus`.
  twins: bound(() => [
    "Byzantine nodes act like twins, which equivocate and forget, but never send what correct code cannot",
    "for malformed and inconsistent messages, set `liars`",
  ]),
  liars: bound(() => [
    "no violation needs more than malformed or inconsistent copies of a liar's messages",
    "random lies rarely find a fork that needs a fitted certificate, so also check a model of the design",
  ]),
  "failed-liar": bound(() => "a liar may stop with an uncaught error, as one did"),
  "opaque-messages": open(() => [
    "no violation needs a lie inside encoded data, though the liars' messages show no number, or have binary fields of varying length",
    "lies see only into objects and JSON, so send that data as JSON",
  ]),
  "real-signatures": bound(() => [
    "the messages need no signatures, since no node has called node.verify",
    "a real signature rejects every lie, so replace it with node.sign and node.verify",
  ]),
  "failed-twin": open(() => [
    "the uncaught errors that stopped twins come from their shared identity",
    "to check that, also search without `twins`",
  ]),
  "ordered-links": bound(
    ({ isLossless }: { isLossless: boolean }) =>
      `links never ${isLossless ? "lose, " : ""}duplicate or reorder messages`,
  ),
  "crash-stop": bound(() => "a crashed node never restarts"),
  "durable-state-machine": bound(() => "a crash loses no applied command"),
  "weak-progress": bound(({ isChecked }: { isChecked: boolean }) =>
    isChecked ? "a node that lags need not catch up" : "the cluster need not recover from faults",
  ),
  "unanswered-reads": bound(() => "progress needs no answer to a read"),
  "uncertain-members": bound(
    () =>
      "a node need not catch up once its removal is requested, or until its addition is confirmed, and an interrupted change need not succeed later",
  ),
  "refusing-errors": bound(
    ({ operation }: Text<"operation">) =>
      `the errors that \`${operation}\` threw are refusals, and not bugs`,
  ),
  "unread-results": open(({ operation }: Text<"operation">) => [
    `the results of \`${operation}\` tell no client of a commit, since none of them is \`true\``,
    "resolve to `true` for a commit, and otherwise to `false`",
  ]),
  "lost-quorum": bound(() => "the cluster need not recover while too many nodes stay down"),
  "no-power-loss": bound(() => [
    "a crash loses no write to a file, even without fsync",
    "to test that, allow the fault `powerLoss`",
  ]),
  "no-outage": bound(() => [
    "the cluster need not serve while a node is lost for good, which no run has tested",
    "that needs a `tolerance` above 0, and a budget for crashes or partitions",
  ]),
  "untested-outages": bound(({ faults }: Texts<"faults">) => [
    `no ${listed(faults, "or")} lasts for good`,
    "to test that, name it in `lastingFaults`",
  ]),
  "unchecked-changes": bound(
    () => "progress needs no answer to a membership change while a minority is lost",
  ),
  "unchecked-transfers": bound(() => "a transfer of leadership need not succeed"),
  "kept-storage": bound(() => "a removed node keeps its storage, and is never added again empty"),
  "least-voters": bound(({ count }: Amount<"count">) => [
    `the cluster never shrinks below ${count} voters`,
    "to test that, lower `minVoters`",
  ]),
  "long-exchange": open(
    () => "the nodes are meant to keep answering each other, as they did for hundreds of messages",
  ),
  "instant-storage": bound(() => [
    "a write to node.storage takes no time, so no message arrives during it",
    "if the code awaits its writes, use node.asyncStorage",
  ]),
  "instant-program-writes": bound(() => [
    "the program's `write` takes no time and never fails, so no message arrives during it",
    "if the code goes on while it writes, use `begin_write` (in Go, BeginWrite)",
  ]),
  "reliable-storage": bound(() => [
    "no write to the store fails",
    "to test that, allow the fault `diskError`",
  ]),
  "steady-clocks": bound(() => [
    "no read relies on a clock",
    "to test a lease, allow the faults `clockDrift` and `clockJump`",
  ]),
  "monotonic-program": bound(
    () =>
      "the program does not rely on the wall clock, since `clockJump` does not reach a stepped program",
  ),
  "uninterrupted-goroutines": bound(() => [
    "no goroutine is interrupted between two statements, except before a lock and after a select",
    "to find data races, use Go's race detector",
  ]),
  "no-stalls": bound(() => [
    "no goroutine stalls at a lock or a select, which no run has tested",
    "if the code has any, give `pause` a budget, and renew the package stepped with `init`",
  ]),
  "no-sent-snapshot": bound(() => [
    "no node needs the snapshot of another, since no run has sent one",
    "to test that, keep fewer entries after a compaction",
  ]),
  "blocked-goroutines": bound(
    () => "a goroutine may wait on a channel for ever, as long as the cluster makes progress",
  ),
  "steady-map-order": bound(
    () =>
      "the code does not rely on two loops over a map having the same order, which they have within a step",
  ),
  "real-go-clock": bound(() => [
    "the Go code does not depend on the clock or the timers of the package time, which are real",
    "to simulate them, set `goroutines`",
  ]),
  "no-client-retries": bound(() => [
    "no client sends a command again",
    "to test sessions, set `retries`",
  ]),
  supervisor: bound(() => "a supervisor restarts a node that exits"),
  "repeated-commands": open(() => [
    "a command may enter the log twice, as it did",
    "to forbid that, set `atMostOnce`",
  ]),
  "duplicated-commands": bound(() => [
    "a command that is sent twice may enter the log twice, as it did",
    "to forbid that, set `atMostOnce`",
  ]),
  "leaders-without-terms": bound(() => [
    "two nodes may lead at the same time",
    "to check that, report a `term` or set `exclusiveLeader`",
  ]),
  "untested-features": bound(
    ({ features }: Texts<"features">) =>
      `no violation involves ${listed(features, "or")}, which no run has reported`,
  ),

  // The comparison of `w.races`.
  "visible-race": bound(
    ({ bodies }: { bodies: boolean }) =>
      `a race would show in status codes${bodies ? ", bodies" : ""} or PostgreSQL's tables`,
  ),
  "visible-external-race": bound(
    ({ bodies, hosts }: { bodies: boolean } & Texts<"hosts">) =>
      `a race would show in status codes${bodies ? ", bodies" : ""} or PostgreSQL's tables, or at ${listed(hosts, "or")}`,
  ),
  "harmless-call": bound(
    ({ endpoint }: Text<"endpoint">) => `${endpoint} changes nothing that matters`,
  ),
  "undoing-call": bound(
    ({ endpoint }: Text<"endpoint">) => `${endpoint} fully undoes the call whose id it names`,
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
    () =>
      "Redis's expiry times, published messages, consumer groups and order of items do not matter",
  ),
  "external-after-fault": bound(
    () => "after a fault, Redis and outside calls do not matter, unless a retry repeats a call",
  ),
  "endless-work": open(
    ({ table }: Text<"table">) =>
      `the later work on ${table}, which was not seen to end, has no race`,
  ),
  "scheduled-writes": bound(
    ({ part }: Text<"part">) => `what is written to ${part} even without a request does not matter`,
  ),
  "ignored-servers": open(
    ({ servers }: Texts<"servers">) => `the data in ${listed(servers)} does not matter`,
  ),
  "imitated-redis": open(({ host }: Text<"host">) => [
    `the data in ${host}, an imitation of Redis, does not matter`,
    "to compare it, use `w.redis()`",
  ]),
  "ignored-columns": bound(
    ({ columns }: Texts<"columns">) => `the values of ${listed(columns)} do not matter`,
  ),
  "generated-values": bound(
    ({ columns }: Texts<"columns">) =>
      `the exact times and random values in ${listed(columns)} do not matter`,
  ),
  "request-tally": bound(({ part }: Text<"part">) => `${part} only keeps track of requests`),
  "cached-keys": bound(
    ({ table }: Text<"table">) => `${table} is a cache, whose entries may be missing`,
  ),
  "uncompared-values": open(({ part }: Text<"part">) => [
    `no race shows in ${part}, which could not be compared with the serial orders`,
    `if none can, give w.races the option ignore: [${JSON.stringify(part)}]`,
  ]),
  "renamed-ids": detail(() => "rows that differ only in generated ids are interchangeable"),
  "conflict-statuses": bound(
    ({ statuses }: Texts<"statuses">) =>
      `a request without an effect may be refused with ${listed(statuses, "or")}`,
  ),
  "ignored-retry-reply": bound(() => "the reply to a retry does not matter"),
  "quiet-tables": bound(
    ({ ms }: Amount<"ms">) =>
      `a request's work is over once no table has changed for ${grouped(ms)} ms`,
  ),
  "changing-tables": open(() => "the tables can be compared although they keep changing"),
  "always-refused": open(
    ({ request }: Text<"request">) =>
      `${request} is meant to be refused, as it is in every serial order`,
  ),
} satisfies Table;

const WARNINGS = {
  "unknown-host": open(
    (call: Text<"host" | "target"> & Texts<"known"> & { isOutside: boolean }) => {
      const text = `${call.host} cannot connect: ${unknownName("host", call.target, call.known)}`;
      const line = `w.service(${JSON.stringify(call.target)}, () => ({ body: {} }))`;
      return call.isOutside ? `${text}; if it is an HTTP API, answer for it with ${line}` : text;
    },
  ),
  "unknown-local-port": open(({ host, port }: Text<"host"> & Amount<"port">) => [
    `${host} finds nothing at localhost:${port}`,
    "set its address in `env` to that of a server, a host or a w.service",
  ]),
  "second-port": bound(({ host, called, other }: Text<"host"> & Amount<"called" | "other">) => [
    `the clients of ${host} call its port ${called}`,
    `for its other server, give w.app \`port: ${other}\``,
  ]),
  "remote-instance": bound(
    ({ remote, type }: Text<"remote" | "type">) =>
      `${remote} returns an instance of ${type}, whose methods are called remotely too`,
  ),
  "shared-promise": open(
    ({ host, settler }: Text<"host" | "settler">) =>
      `${host} awaits a promise that ${settler} settles, with no delay and through any partition`,
  ),
  "missing-project-file": open(({ host, path }: Text<"host" | "path">) => [
    `${host} does not find ${path}`,
    "to run it in the project's folder, give it the option `cwd`, or use w.app",
  ]),
  "unused-replacement": open(
    ({ name }: Text<"name">) =>
      `"${name}" in \`replace\` has no effect: nothing imported it in any run`,
  ),
  "unfinished-host": open((main: Text<"host"> & { isWaiting: boolean; isWorking: boolean }) => [
    `the function of ${main.host} ${main.isWaiting ? "was left waiting in every run" : "did not return in any run"}`,
    main.isWorking
      ? "if it is meant to loop for ever, state with w.sometimes what it achieves"
      : "find what it waits for, or if it is meant to wait for ever, do not await that",
  ]),
  "hung-host": open(({ host, token }: Text<"host" | "token">) => [
    `${host} hangs in the run "${token}"`,
    "replay that run, or if it may wait for ever, do not await that",
  ]),
  "unreached-timer": open(({ host, ms }: Text<"host"> & Amount<"ms">) => [
    `a run ends before ${host}'s timer of ${grouped(ms)} ms fires`,
    "a longer `duration` reaches it",
  ]),
  "aborted-start": open(({ message }: Text<"message">) => message),
  "slow-step": open(() => "one step took longer than the timeout"),
  "unconfirmed-violation": open(({ property, token }: Text<"property" | "token">) => [
    `a run violates "${property}", but there was no time left to confirm it`,
    `replay "${token}"`,
  ]),
  "problem-after-failure": open(({ message, token }: Text<"message" | "token">) => [
    `the search for further failures ended at the run "${token}", which cannot be simulated`,
    message,
  ]),
  "token-without-phases": open(() => [
    "this token of version 1 replays its run without the phases of Node's event loop, in an order that Node may not produce",
    "search again to confirm the violation",
  ]),
} satisfies Table;

type Wordings = typeof ASSUMPTIONS & typeof WARNINGS;
type Kind = keyof Wordings;

/** For each kind, the details that its wording takes. */
type Details = {
  [K in Kind]: Wordings[K]["word"] extends (details: infer Taken) => Wording ? Taken : never;
};
type Recorded<Kinds extends Kind> = { [K in Kinds]: { readonly kind: K } & Details[K] }[Kinds];

export type WorldAssumption = Recorded<keyof typeof ASSUMPTIONS>;
export type WorldWarning = Recorded<keyof typeof WARNINGS>;

/** `pass` if an assumption can hide a violation but not cause one, so that a violation omits it. */
export type AssumptionScope = "any" | "pass";

const WORDINGS: { readonly [K in Kind]: CaveatKind<(details: Details[K]) => Wording> } = {
  ...ASSUMPTIONS,
  ...WARNINGS,
};

const wordingOf = <K extends Kind>(kind: K, details: Details[K]): Wording =>
  WORDINGS[kind].word(details);

/** The names that a world may list in `accepts`. */
export const WORLD_CAVEAT_KINDS: readonly string[] = Object.keys(WORDINGS);

/** Gives a recorded caveat its class, and words it as the table does. */
export const classifyWorldCaveat = (recorded: WorldAssumption | WorldWarning): Caveat => {
  const { kind } = recorded;
  const wording = wordingOf(kind, recorded);
  const [text, remedy] = typeof wording === "string" ? [wording] : wording;
  return { kind, class: WORDINGS[kind].class, text, remedy };
};

export const worldCaveatText = (caveat: WorldAssumption | WorldWarning): string => {
  const wording = wordingOf(caveat.kind, caveat);
  return typeof wording === "string" ? wording : wording.join(": ");
};

/** Joins the `atomic-statements` of each server into one assumption, after all others. */
export const joinAtomicStatements = (
  all: readonly WorldAssumption[],
): readonly WorldAssumption[] => {
  const atomic = all.filter((assumption) => assumption.kind === "atomic-statements");
  return [
    ...all.filter(({ kind }) => kind !== "atomic-statements"),
    ...[...groupedBy(atomic, ({ server }) => server).values()].map((group) => ({
      ...group[0]!,
      statements: group.flatMap(({ statements }) => statements).toSorted(),
    })),
  ];
};

/** Creates an assumption for each fault budget that no run has spent in full. */
export const unspentBudgetAssumptions = (
  budgets: readonly SpentBudget[],
): readonly Recorded<"unspent-budget">[] =>
  budgets
    .filter(({ most, budget }) => most < (budget ?? Infinity))
    .map(({ fault, hosts, most }) => ({ kind: "unspent-budget", fault, hosts, most }));
