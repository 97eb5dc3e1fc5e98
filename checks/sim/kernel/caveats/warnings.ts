/** The warnings of a world's search. */
import { grouped } from "../../../base/text.ts";
import { unknownName } from "../../../base/names.ts";
import { detail, open } from "../../../results/caveats.ts";
import type { AmountOf, TextOf, TextsOf, WorldCaveatTable } from "./table.ts";

/** How a run of `w.races` differs from its serial orders. */
type Difference = TextOf<"requests" | "difference" | "token">;

export const WORLD_WARNINGS = {
  "unknown-host": open(
    (call: TextOf<"host" | "target"> & TextsOf<"known"> & { isOutside: boolean }) => {
      const text = `${call.host} cannot connect: ${unknownName("host", call.target, call.known)}`;
      const line = `w.service(${JSON.stringify(call.target)}, () => ({ body: {} }))`;
      return call.isOutside ? `${text}; if it is an HTTP API, answer for it with ${line}` : text;
    },
  ),
  "unknown-local-port": open(({ host, port }: TextOf<"host"> & AmountOf<"port">) => [
    `${host} finds nothing at localhost:${port}`,
    "set its address in `env` to that of a server, a host or a w.service",
  ]),
  "second-port": open(({ host, called, other }: TextOf<"host"> & AmountOf<"called" | "other">) => [
    `the clients of ${host} call its port ${called}, which may be the wrong one`,
    `give w.app \`port: ${called}\`, or for its other server \`port: ${other}\``,
  ]),
  "remote-instance": detail(
    ({ remote, type }: TextOf<"remote" | "type">) =>
      `${remote} returns an instance of ${type}, whose methods are called remotely too`,
  ),
  "unawaited-result": open(({ method }: TextOf<"method">) => [
    `${method} is called remotely and so returns a promise, which its caller never awaits`,
    "return plain data in place of the instance, or await the call",
  ]),
  "shared-promise": open(
    ({ host, settler }: TextOf<"host" | "settler">) =>
      `${host} awaits a promise that ${settler} settles, with no delay and through any partition`,
  ),
  "missing-project-file": open(({ host, path }: TextOf<"host" | "path">) => [
    `${host} does not find ${path}`,
    "to run it in the project's folder, give it the option `cwd`, or use w.app",
  ]),
  "unused-replacement": open(
    ({ name }: TextOf<"name">) =>
      `"${name}" in \`replace\` has no effect: nothing imported it in any run`,
  ),
  "unfinished-host": open((main: TextOf<"host"> & { isWaiting: boolean; isWorking: boolean }) => [
    `the function of ${main.host} ${main.isWaiting ? "was left waiting in every run" : "did not return in any run"}`,
    main.isWorking
      ? "if it is meant to loop for ever, state with w.sometimes what it achieves"
      : "find what it waits for, or if it is meant to wait for ever, do not await that",
  ]),
  "hung-host": open(({ host, token }: TextOf<"host" | "token">) => [
    `${host} hangs in the run "${token}"`,
    "replay that run, or if it may wait for ever, do not await that",
  ]),
  "unrelated-error": open(({ reason, token }: TextOf<"reason" | "token">) => [
    `in the run "${token}", ${reason}`,
    "the selected properties leave out that error, so replay the run to see it",
  ]),
  "unreached-timer": open((timer: TextOf<"host"> & AmountOf<"ms"> & { hasIo?: boolean }) => [
    timer.hasIo
      ? `no fault or delay meets the I/O of ${timer.host}'s timer of ${grouped(timer.ms)} ms`
      : `a run ends before ${timer.host}'s timer of ${grouped(timer.ms)} ms fires`,
    "a longer `duration` reaches it",
  ]),
  "undone-goal": open(({ property, token }: TextOf<"property" | "token">) => [
    `"${property}" becomes true, but is false again after later timers, in the run "${token}"`,
    "replay that run, or if that is intended, set a `duration`",
  ]),
  "unexplained-body": open(({ requests, difference, token }: Difference) => [
    `${requests} get a body that no serial order explains, in the run "${token}" (${difference})`,
    "give w.races the option `bodies: true` if that is a race, or else `bodies: false`",
  ]),
  "shared-value": open(({ requests, difference, token }: Difference) => [
    `${requests} get the same random value in ${difference}, as in no serial order, in the run "${token}"`,
    "if that is harmless, put the field in `ignore`",
  ]),
  "unexplained-redis": open(({ requests, difference, token }: Difference) => [
    `${requests} leave an order or expiry in Redis that no serial order does, in the run "${token}" (${difference})`,
    "if that is harmless, put the key's `position` or `expires` in `ignore`, as in `redis:jobs.position`",
  ]),
  "unexplained-after-fault": open(({ requests, difference, token }: Difference) => [
    `after a fault, ${requests} leave calls or keys that no serial order does, in the run "${token}" (${difference})`,
    "replay that run to see the fault",
  ]),
  "repeated-call": open(({ requests, difference, token }: Difference) => [
    `${requests} call ${difference} more often than any serial order, in the run "${token}"`,
    `if that call changes nothing, give w.races the option ignore: [${JSON.stringify(difference)}]`,
  ]),
  "failed-retry": open(({ requests, difference, token }: Difference) => [
    `${requests} end with ${difference} although there is no fault, in the run "${token}"`,
    "answer a repeated request with its first reply, or refuse it",
  ]),
  "aborted-start": open(({ message }: TextOf<"message">) => message),
  "slow-step": open(() => "one step took longer than the timeout"),
  "unconfirmed-violation": open(({ property, token }: TextOf<"property" | "token">) => [
    `a run violates "${property}", but there was no time left to confirm it`,
    `replay "${token}"`,
  ]),
  "problem-after-failure": open(({ message, token }: TextOf<"message" | "token">) => [
    `the search for further failures ended at the run "${token}", which cannot be simulated`,
    message,
  ]),
  "token-without-phases": open(() => [
    "this token of version 1 replays its run without the phases of Node's event loop, in an order that Node may not produce",
    "search again to confirm the violation",
  ]),
} satisfies WorldCaveatTable;
