import { testLaws } from "./test-laws.ts";
import { OF_REDUCTIONS } from "./of-reductions.ts";

testLaws(OF_REDUCTIONS);
