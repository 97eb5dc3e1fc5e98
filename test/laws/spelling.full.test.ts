import { OF_SPELLING } from "./of-spelling.ts";
import { testLaws } from "./test-laws.ts";

testLaws(OF_SPELLING);
