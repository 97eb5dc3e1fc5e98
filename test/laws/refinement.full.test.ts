import { OF_REFINEMENT } from "./of-refinement.ts";
import { testLaws } from "./test-laws.ts";

testLaws(OF_REFINEMENT);
