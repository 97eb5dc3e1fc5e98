/** The commands, their flags, hidden ones too, and the values that these accept. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Command, Option } from "commander";
import { catchError } from "../../checks/base/errors.ts";
import { type Fact, factsAbout } from "./surface.ts";

/** Values that a parser does not list in its error. */
const SAMPLES = ["0", "1", "0.5", "100000", "500ms", "5m", "1..3", "1,2", "name=1"];

/** No parser accepts this, unless it accepts any text and leaves the rest to the command. */
const NONSENSE = "?";

interface ProgramModule {
  readonly programOf: (version: string, done: () => void) => Command;
}

export const commandFacts = async (
  root: string,
  recorded: readonly Fact[],
): Promise<readonly Fact[]> => {
  // The build does not export its commands, so they come from its sources.
  const source = pathToFileURL(join(root, "checks/cli/program.ts"));
  const { programOf }: ProgramModule = await import(source.href);
  return programOf("0", () => {}).commands.flatMap((command) => {
    const subject = `command ${command.name()}`;
    const flags = command.options.flatMap(({ long, short }) => [long ?? [], short ?? []].flat());
    const values = command.options.flatMap((option) =>
      valueFacts(`${subject} ${option.long}`, option, recorded),
    );
    return [...factsAbout(subject, flags), ...values];
  });
};

const valueFacts = (
  subject: string,
  option: Option,
  recorded: readonly Fact[],
): readonly Fact[] => {
  if (!option.required && !option.optional) return [];
  const errorFor = (value: string): unknown =>
    catchError(Error, () => option.parseArg?.(value, undefined));

  const refusal = errorFor(NONSENSE);
  const words = `${option.description} ${String(refusal)}`.match(/[a-z][\w-]*/gi) ?? [];
  const known = recorded.filter((fact) => fact[0] === subject).map(([, value]) => value);
  const candidates = [...known, ...(refusal instanceof Error ? [...SAMPLES, ...words] : [])];
  const accepted = candidates.filter((value) => !(errorFor(value) instanceof Error));
  return factsAbout(subject, accepted);
};
