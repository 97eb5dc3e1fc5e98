import { testLaws } from "./by-day.ts";
import { OF_LANGUAGE } from "./of-language.ts";

testLaws(OF_LANGUAGE);
