import { OF_MUTANTS } from "./of-mutants.ts";
import { testLaws } from "./test-laws.ts";

testLaws(OF_MUTANTS);
