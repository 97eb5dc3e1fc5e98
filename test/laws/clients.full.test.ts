import { OF_CLIENTS } from "./of-clients.ts";
import { testLaws } from "./test-laws.ts";

testLaws(OF_CLIENTS);
