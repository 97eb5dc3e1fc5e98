/** `npm run laws`: tests the metamorphic laws on many generated models. */
import { Command, InvalidArgumentError } from "commander";
import { LAWS } from "./all.ts";
import { runLaw } from "./law.ts";

const whole = (text: string): number => {
  if (!/^\d+$/.test(text)) throw new InvalidArgumentError("expected a whole number");
  return Number(text);
};

const program = new Command("npm run laws --")
  .description("Tests the metamorphic laws of the checker on generated models.")
  .argument("[laws...]", `by default all: ${LAWS.map(({ name }) => name).join(", ")}`)
  .option("--models <N>", "models for each law; fewer for those of proofs", whole, 10_000)
  .option("--seed <N>", "by default from the clock", whole, Date.now() % 2 ** 30)
  .option("--from <N>", "the number of the first model", whole, 1)
  .option("--quick", "instead of --models, as many for each law as its test tries")
  .option("--bail", "stop at the first law that fails")
  .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 2))
  .parse();
const { models, seed, from, quick, bail } = program.opts<{
  models: number;
  seed: number;
  from: number;
  quick?: true;
  bail?: true;
}>();
const unknown = program.args.find((name) => LAWS.every((law) => law.name !== name));
if (unknown !== undefined) program.error(`there is no law ${unknown}; see --help`);

console.log(quick ? `seed ${seed}` : `seed ${seed}, ${models} models for each law`);
for (const law of LAWS) {
  if (program.args.length > 0 && !program.args.includes(law.name)) continue;
  const since = performance.now();
  try {
    const count = quick ? law.quickModels : Math.ceil(models / (law.cost ?? 1));
    const cases = [...(await runLaw(law, seed, count, from))].map(
      ([kind, times]) => `${times} ${kind}`,
    );
    const seconds = ((performance.now() - since) / 1_000).toFixed(0);
    console.log(`ok    ${law.name}, ${seconds} s: ${cases.join(", ")}`);
  } catch (error) {
    console.log(`FAIL  ${law.name}: ${law.statement}\n${(error as Error).message}`);
    if (models === 1) console.log((error as Error).cause);
    process.exitCode = 1;
    if (bail) break;
  }
}
