/**
 * Measures liveness checking after a search; `--smoke` uses tiny models.
 * Search and liveness check are timed in one process, so that their ratio is comparable between
 * machines.
 */
import { host } from "../../checks/base/host/host.ts";
import { checkLivenessProperty } from "../../checks/engine/liveness/check.ts";
import { CheckingSearch } from "../../checks/engine/search/checking-search.ts";
import { instanceOf } from "../../checks/model/instance.ts";
import { propertiesOf } from "../../checks/model/properties/checked-property.ts";
import raft from "../../models/consensus/raft.ts";
import { alwaysPossible, eventually, type Model } from "../../models/language/protocol.ts";
import twoPhase from "../../test/reference/two-phase.ts";
import { showProgress } from "./output.ts";
import { PROTOCOLS, unreduced } from "./protocols.ts";
import { cpuSeconds } from "./usage.ts";

const NO_LIMITS = {
  maxStates: Infinity,
  maxDepth: Infinity,
  maxMemory: Infinity,
  timeout: Infinity,
};

/** Times two liveness properties whose goal is that a node of `role` reaches a given phase. */
const measure = async (
  model: Model,
  scenario: string,
  [role, ...goal]: readonly [string, ...string[]],
): Promise<void> => {
  showProgress(model.name);
  const observation = { [role]: (node: object) => ("phase" in node ? String(node.phase) : "") };
  const isGoal = (seen: object): boolean =>
    (Object.values(seen)[0] as readonly string[]).some((phase) => goal.includes(phase));
  const properties = {
    alwaysPossible: alwaysPossible(observation, isGoal),
    eventually: eventually(observation, isGoal),
  };
  const since = cpuSeconds();
  const instance = instanceOf(model, { scenario });
  const safety = propertiesOf(instance, undefined, false);
  const search = new CheckingSearch(instance, safety, NO_LIMITS, host);
  await search.run({});
  const searching = cpuSeconds() - since;
  const before = process.memoryUsage().arrayBuffers;
  const ratios = [];
  for (const [kind, definition] of Object.entries(properties)) {
    const checked = { name: kind, definition, outOfReach: false, decides: true };
    const began = cpuSeconds();
    await checkLivenessProperty(search, checked, () => Promise.resolve(false));
    ratios.push(`${kind} ${((cpuSeconds() - began) / searching).toFixed(2)}`);
  }
  const bytes = process.memoryUsage().arrayBuffers - before;
  const bytesPerState = Math.max(0, bytes / search.states / Object.keys(properties).length);
  console.log(
    `${model.name}: liveness checking time, relative to the search: ${ratios.join(", ")}; ` +
      `with ${bytesPerState.toFixed(1)} bytes per state`,
  );
};

const isSmoke = process.argv.includes("--smoke");
const protocol = PROTOCOLS.find(({ name }) => name === raft.name)!;
// About a million states each.
const size = isSmoke ? protocol.tiny : { limits: { ElectionTimeout: 2, Command: 1 } };
await measure(twoPhase, isSmoke ? "rms-3" : "rms-8", ["rm", "committed", "aborted"]);
await measure(unreduced(raft, protocol, size), "scenario", ["server", "leader"]);
