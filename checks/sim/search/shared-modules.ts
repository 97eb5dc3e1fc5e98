/**
 * Finds modules that hosts run although they did not load them with `host.import`. All hosts and all
 * their lives share such a module, so a lock or a cache in it would hide a race, or survive a crash.
 */
import { shownPath } from "../../base/host/paths.ts";
import { isOurs } from "../../base/host/stack.ts";
import type { Run } from "../kernel/run.ts";
import { hasLoaded } from "../modules/loader.ts";
import { filesIn } from "../trace/places.ts";

/** Formatting a stack trace takes about as long as a step, and the first steps show most modules. */
const MAX_ENTRIES = 300;

/**
 * The assumptions about the modules in the stack traces of a traced run.
 * @param worldFile its own state is the world's, which hosts are meant to share.
 */
export const sharedModulesIn = ({ log, machines }: Run, worldFile: string): readonly string[] => {
  const entries = log?.entries.slice(0, MAX_ENTRIES) ?? [];
  const files = new Set<string>();
  for (const { origin } of entries) {
    const host = entries[origin?.cause ?? -1]?.host;
    const machine = machines.get(host?.toLowerCase() ?? "");
    if (origin === null || !machine?.main || machine.life === null) continue;
    for (const file of filesIn(origin.stack))
      if (
        file.startsWith("/") &&
        file !== worldFile &&
        !isOurs(file) &&
        !hasLoaded(machine.life, file)
      )
        files.add(/^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1] ?? shownPath(file));
  }
  return [...files].map(
    (file) => `${file} keeps no state: hosts share it, since it was not loaded with host.import`,
  );
};
