import { testLaws } from "./test-laws.ts";
import { OF_LANGUAGE } from "./of-language.ts";

testLaws(OF_LANGUAGE);
