/** The warnings of a world's search. */
import { grouped } from "../../../base/text.ts";
import { unknownName } from "../../../base/names.ts";
import { bound, open } from "../../../results/caveats.ts";
import type { AmountOf, TextOf, TextsOf, WorldCaveatTable } from "./table.ts";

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
  "second-port": bound(({ host, called, other }: TextOf<"host"> & AmountOf<"called" | "other">) => [
    `the clients of ${host} call its port ${called}`,
    `for its other server, give w.app \`port: ${other}\``,
  ]),
  "remote-instance": bound(
    ({ remote, type }: TextOf<"remote" | "type">) =>
      `${remote} returns an instance of ${type}, whose methods are called remotely too`,
  ),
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
  "unreached-timer": open(({ host, ms }: TextOf<"host"> & AmountOf<"ms">) => [
    `a run ends before ${host}'s timer of ${grouped(ms)} ms fires`,
    "a longer `duration` reaches it",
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
