import { OF_LEMMAS } from "./of-lemmas.ts";
import { testLaws } from "./test-laws.ts";

testLaws(OF_LEMMAS);
