import type { Law } from "./law.ts";
import { OF_LANGUAGE } from "./of-language.ts";
import { OF_REDUCTIONS } from "./of-reductions.ts";
import { OF_RUNS } from "./of-runs.ts";
import { OF_COMMANDS } from "./of-commands.ts";

export const LAWS: readonly Law[] = [...OF_REDUCTIONS, ...OF_RUNS, ...OF_LANGUAGE, ...OF_COMMANDS];
