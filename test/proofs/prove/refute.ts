/** The steps of `prove` that refute a property, without the slow search for a minimal trace. */
import { decideByAnyMethod, doubtOf } from "../../../checks/proofs/prove/methods.ts";
import { ProofSession } from "../../../checks/proofs/prove/proof-session.ts";
import { parseResilience } from "../../../checks/proofs/prove/prove.ts";
import type { ProveOptions } from "../../../checks/results/prove-report.ts";
import type { Model } from "../../../models/language/protocol.ts";

/** Decides a property under the model's resilience condition. The rules have replayed any trace. */
export const refute = async (model: Model, property: string, options: ProveOptions) => {
  const session = new ProofSession(model, { ...options, properties: [property] });
  const { formula, text } = parseResilience(session.family, options.assume);

  const { refutation, ...decision } = await decideByAnyMethod(
    session,
    formula,
    () => session.decideProperty(property, formula, text),
    (result) => doubtOf([result]),
  );
  return { ...decision, trace: refutation?.trace() };
};
