/** Calls a model's function on made-up states. They may be unreachable, so it may throw or loop. */
import { runAtMost } from "../base/host/host.ts";
import { orNull } from "../base/values.ts";
import { asModelCode } from "./apply.ts";

/** The time limit for a batch of calls. */
const MAX_SECONDS = 0.5;

/**
 * Calls a function on each input, and returns the results, with null for a call that throws.
 * Returns null if the calls take too long. A timeout terminates `call` at an arbitrary point, so it
 * must run only the model's code and change no data of the checker.
 */
export const callAllInTime = <Input, Result>(
  name: string,
  inputs: readonly Input[],
  call: (input: Input) => Result,
  runLimited = runAtMost,
): readonly (Result | null)[] | null => {
  const results: (Result | null)[] = [];
  const callRest = (): void => {
    while (results.length < inputs.length)
      results.push(orNull(() => call(inputs[results.length]!)));
  };

  // A timeout gets one retry, to distinguish an endless loop from a briefly stalled machine.
  for (let attempt = 0; attempt < 2 && results.length < inputs.length; attempt++)
    asModelCode(name, () => runLimited(MAX_SECONDS, callRest));
  return results.length === inputs.length ? results : null;
};
