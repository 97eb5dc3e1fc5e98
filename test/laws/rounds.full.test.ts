import { testLaws } from "./test-laws.ts";
import { OF_ROUNDS } from "./of-rounds.ts";

testLaws(OF_ROUNDS);
