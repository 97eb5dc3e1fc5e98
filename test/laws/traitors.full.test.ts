import { testLaws } from "./test-laws.ts";
import { OF_TRAITORS } from "./of-traitors.ts";

testLaws(OF_TRAITORS);
