/**
 * `npm run recheck`: proves the catalogue's models, or those that the arguments name, and
 * has cvc5 confirm each `unsat` of Z3. A `sat` needs no second solver, since `prove` evaluates the
 * solution. A query that cvc5 does not answer is a failure.
 */
import { proveWith } from "../../../checks/proofs/prove/prove.ts";
import { catalogue } from "../../../models/index.ts";
import type { Model } from "../../../models/language/protocol.ts";
import { askCvc5 } from "./cvc5.ts";

/** Returns whether the model is proved, and cvc5 confirms the proof. */
const recheck = async (model: Model): Promise<boolean> => {
  const titles = new Map<string, string>();
  const { verdict, properties } = await proveWith(model, {
    timeout: 1_800,
    onQuery: ({ answer, script, title }) => {
      if (answer === "unsat") titles.set(script, title);
    },
  });

  let confirmed = 0;
  for (const [script, title] of titles) {
    const answer = askCvc5(script);
    if (answer === "unsat") confirmed++;
    else console.log(`${model.name}: ${title}: expected unsat, actual ${answer}`);
  }
  // An induction that has stopped has not asked all its queries.
  const inductions = properties.flatMap(({ allRounds }) => allRounds?.status ?? []);
  const passes =
    verdict === "proved" &&
    !inductions.includes("stopped") &&
    !inductions.includes("internal-error") &&
    confirmed > 0 &&
    confirmed === titles.size;
  const extent = inductions.length > 0 ? `; any number of rounds: ${inductions.join(", ")}` : "";
  const summary = `${verdict}${extent}; cvc5 confirms ${confirmed} of ${titles.size} queries`;
  console.log(`${passes ? "ok  " : "FAIL"}  ${model.name}: ${summary}`);
  return passes;
};

const provable = catalogue.filter(({ resilience, proof }) => (resilience ?? proof) !== undefined);
const names = process.argv.slice(2);
for (const name of names.filter((typed) => provable.every((model) => model.name !== typed)))
  throw new Error(`the catalogue has no proof of ${name}`);

for (const model of provable.filter(({ name }) => names.length === 0 || names.includes(name)))
  if (!(await recheck(model))) process.exitCode = 1;
