import { testLaws } from "./test-laws.ts";
import { OF_RUNS } from "./of-runs.ts";

testLaws(OF_RUNS);
