import { testLaws } from "./by-day.ts";
import { OF_RUNS } from "./of-runs.ts";

testLaws(OF_RUNS);
