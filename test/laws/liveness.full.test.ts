import { testLaws } from "./test-laws.ts";
import { OF_LIVENESS } from "./of-liveness.ts";

testLaws(OF_LIVENESS);
