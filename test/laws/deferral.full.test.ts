import { testLaws } from "./test-laws.ts";
import { OF_DEFERRAL } from "./of-deferral.ts";

testLaws(OF_DEFERRAL);
