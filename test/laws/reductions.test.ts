import { testLaws } from "./by-day.ts";
import { OF_REDUCTIONS } from "./of-reductions.ts";

testLaws(OF_REDUCTIONS);
