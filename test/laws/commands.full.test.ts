import { testLaws } from "./test-laws.ts";
import { OF_COMMANDS } from "./of-commands.ts";

testLaws(OF_COMMANDS);
