import { testLaws } from "./test-laws.ts";
import { OF_TIME } from "./of-time.ts";

testLaws(OF_TIME);
