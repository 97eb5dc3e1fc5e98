/** How time and memory grow with the size of a search: TwoPhase without symmetry, on all cores. */
import { join } from "node:path";
import { grouped } from "../../checks/base/text.ts";
import type { Benchmark } from "./benchmark.ts";
import { COMPILED, timeProgram } from "./program.ts";

/** The number of states for each number of managers. */
const STATES = { 4: 1_568, 9: 10_340_352, 10: 61_515_776, 11: 366_993_408 } as const;

export const measureSizes: Benchmark = async ({ build, smoke }) => {
  const model = join(build.root, COMPILED, "test/reference/two-phase.js");
  const lines = [];
  for (const managers of smoke ? ([4] as const) : ([9, 10, 11] as const)) {
    const args = ["check", model, "--param", `rms=${managers}`, "--method=search", "--json"];
    const { output, seconds, bytes } = await timeProgram(build, args);
    const { states, generated } = JSON.parse(output) as { states: number; generated: number };
    if (states !== STATES[managers])
      throw new Error(
        `TwoPhase ${managers}: expected ${STATES[managers]} states, actual ${states}`,
      );
    lines.push(
      `TwoPhase ${managers} has ${grouped(states)} states and ${grouped(generated)} transitions; ` +
        `${seconds.toFixed(1)} s, ${Math.round((1e9 * seconds) / states)} ns and ` +
        `${(bytes / states).toFixed(1)} bytes a state`,
    );
  }
  return lines;
};
