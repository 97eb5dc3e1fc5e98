/** The assumptions about a host's modules, application and disk. */
import { listed } from "../../../base/text.ts";
import { bound, detail, open } from "../../../results/caveats.ts";
import type { TextOf, TextsOf, WorldCaveatTable } from "./table.ts";

export const HOST_ASSUMPTIONS = {
  // Modules and applications.
  "missing-addon": open(({ name }: TextOf<"name">) => [
    `the code works alike without its native add-ons (${name})`,
    "if they only compute, list them in the host's option addons",
  ]),
  "missing-accelerator": detail(
    ({ name }: TextOf<"name">) => `${name} runs without its native add-on, which only adds speed`,
  ),
  "missing-binding": open(
    ({ loader, name }: TextOf<"loader" | "name">) =>
      `the code works alike although process.${loader} cannot load "${name}"`,
  ),
  "missing-public-binding": detail(
    ({ name }: TextOf<"name">) =>
      `the code does without process.binding("${name}"), whose contents Node also exports`,
  ),
  "pure-addon": bound(
    ({ name }: TextOf<"name">) =>
      `the native add-on of ${name} only computes, without state, I/O, a clock or randomness`,
  ),
  "pino-transports": detail(
    () => "nothing depends on pino's transports (thread-stream), whose lines are only printed",
  ),
  "own-transport": open(
    ({ name }: TextOf<"name">) => `nothing depends on the transport ${name}, which never runs`,
  ),
  "prisma-engine": bound(
    () =>
      "Prisma's native query engine behaves like its WebAssembly build with a driver adapter, which replaces it",
  ),
  "undeclared-variable": open(
    ({ name, file }: TextOf<"name" | "file">) =>
      `the variable ${name} keeps no state: hosts share it, since ${file} does not declare it`,
  ),
  "guessed-metadata": open(() => [
    "in decorator metadata, a type that is neither a class nor an enum is Object",
    "for exact metadata, install typescript, and include the files in tsconfig.json",
  ]),
  "ignored-hooks": open(() => [
    "the code works alike without its hooks into the loading of modules, which are never called",
    "to exchange a module, give the host the option replace",
  ]),
  "ignored-tool-hooks": detail(
    () => "the code works alike without the hooks of tracing agents and of TypeScript's loaders",
  ),
  replacement: bound(
    ({ name, substitute }: TextOf<"name" | "substitute">) =>
      `${name} behaves like ${substitute}, which replaces it`,
  ),
  "unrestored-built-in": open(
    ({ name }: TextOf<"name">) =>
      `no run depends on what another has done to ${name}, which cannot be undone`,
  ),
  "shared-module": open(({ names }: TextsOf<"names">) => [
    `the state of ${listed(names)} does not matter, which all hosts share and a crash does not erase`,
    "load the code with host.import",
  ]),
  "unpatched-function": open(
    ({ name }: TextOf<"name">) =>
      `${name} needs no simulation: it was taken before the search began`,
  ),
  "project-folder": detail(
    ({ host, cwd }: TextOf<"host" | "cwd">) =>
      `${host} runs in its project's folder, as with { cwd: ${JSON.stringify(cwd)} }, since it needs a file there`,
  ),
  service: bound(
    ({ hostname }: TextOf<"hostname">) =>
      `${hostname} behaves like the function that answers for it`,
  ),
  "replaced-migrator": bound(
    ({ step, replaces }: TextOf<"step" | "replaces">) =>
      `running ${step} can stand for \`${replaces}\``,
  ),
  "unreached-server": open(({ step, action }: TextOf<"step" | "action">) => [
    `\`${step}\` does not need to ${action}`,
    "set up other servers in `prepare`",
  ]),
  "restricted-migrator": bound(
    ({ step, action }: TextOf<"step" | "action">) => `\`${step}\` does not need to ${action}`,
  ),
  "ignored-setting": open(
    ({ host, setting }: TextOf<"host" | "setting">) =>
      `${host} works alike without ${setting}, which is not simulated`,
  ),
  "valid-certificates": bound(
    () => "every TLS peer has a valid certificate: none is checked, and none can be read",
  ),
  "used-certificate": open(
    ({ host, use }: TextOf<"host" | "use">) =>
      `nothing depends on TLS certificates, which are not simulated, although ${host} ${use}`,
  ),

  // Disks.
  "silent-watchers": bound(
    ({ host }: TextOf<"host">) => `no file changes that ${host} watches: its watchers never fire`,
  ),
  "missed-change": open(({ host, path }: TextOf<"host" | "path">) => [
    `${host} need not react when ${path} changes, as it did: its watchers never fire`,
    "to test its reaction, call that from the world",
  ]),
  "ordered-directory": bound(() => "the changes to a directory reach the disk in order"),
  "disk-race": open(({ path }: TextOf<"path">) => [
    `no host uses ${path} between two synchronous calls of another`,
    "use node:fs/promises, between whose calls the search runs other hosts",
  ]),
  "half-written-file": open(({ path }: TextOf<"path">) => [
    `no host reads ${path} while another has emptied it, and has not yet written it`,
    "write another file and rename it, or use node:fs/promises, between whose calls the search runs other hosts",
  ]),
  "overtaken-write": open(({ path }: TextOf<"path">) => [
    `a slow synchronous write of ${path} never takes effect after that of another host`,
    "use node:fs/promises, whose slow calls take effect late",
  ]),
  // These two exclude a pause in the middle of a step, which is no fault that a world can ask for.
  // The three kinds above are the cases in which a run has shown that it would matter.
  "no-disk-interleaving": bound(
    () => "no other host uses the disk between the synchronous calls of one step",
  ),
  "slow-after-step": bound(
    () => "a slow synchronous disk call delays only the later steps of its host",
  ),

  // Only the replay of a token of version 5 or earlier records these.
  "no-disk-overlap": bound(
    () => "no asynchronous disk call takes effect during a step that uses the same file",
  ),
  "no-denied-access": detail(() => "the permissions of a file never deny access to it"),
} satisfies WorldCaveatTable;
