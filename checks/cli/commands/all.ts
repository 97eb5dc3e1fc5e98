/** The declarations of all commands, by name. */
import type { ValuesOf } from "../options/declaration.ts";
import { catalogueCommands } from "./catalogue.ts";
import { checkingCommands } from "./checking.ts";
import { historiesCommands } from "./histories.ts";
import { projectsCommands } from "./projects.ts";
import { realCodeCommands } from "./real-code.ts";
import { runningCommands } from "./running.ts";
import { understandingCommands } from "./understanding.ts";

export const DECLARED = {
  ...catalogueCommands,
  ...checkingCommands,
  ...historiesCommands,
  ...projectsCommands,
  ...realCodeCommands,
  ...runningCommands,
  ...understandingCommands,
};

export type CommandName = keyof typeof DECLARED;

/** The parsed flags of a command. */
export type Flags<Name extends CommandName> = ValuesOf<(typeof DECLARED)[Name]["options"]>;
