import { testLaws } from "./test-laws.ts";
import { OF_REPORTS } from "./of-reports.ts";

testLaws(OF_REPORTS);
