import { OF_FLOWS } from "./of-flows.ts";
import { testLaws } from "./test-laws.ts";

testLaws(OF_FLOWS);
