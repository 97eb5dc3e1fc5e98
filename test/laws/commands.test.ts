import { testLaws } from "./by-day.ts";
import { OF_COMMANDS } from "./of-commands.ts";

testLaws(OF_COMMANDS);
