import { testLaws } from "./test-laws.ts";
import { OF_ADVERSARY } from "./of-adversary.ts";

testLaws(OF_ADVERSARY);
