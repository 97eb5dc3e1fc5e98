/** Chooses which bound of a pass to widen next. */
import type { Model } from "../../../models/language/protocol.ts";
import { isDetail } from "../../results/assumptions.ts";
import type { Ending } from "../render/ending.ts";
import { type PassedScenario, passRemedies } from "./pass-remedies.ts";

export const beyondBounds = (model: Model, pass: PassedScenario): Partial<Ending> => {
  const assumed = (pass.assumed ?? []).filter((assumption) => !isDetail(assumption));
  const remedies = passRemedies(model, { ...pass, assumed });
  const [next] = Object.entries(PURPOSES).flatMap(([kind, purpose]) =>
    remedies.flatMap(([name, text]) => (name === kind ? [{ text: `${purpose}, ${text}` }] : [])),
  );
  return { next };
};

/** The kinds of remedy that may become the next step, with the most useful first. */
const PURPOSES = {
  assumption: "as for the first assumption",
  faults: "to cover more faults",
  parameters: "to cover other sizes",
};
