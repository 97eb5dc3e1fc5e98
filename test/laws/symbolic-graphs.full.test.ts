import { OF_SYMBOLIC_GRAPHS } from "./of-symbolic-graphs.ts";
import { testLaws } from "./test-laws.ts";

testLaws(OF_SYMBOLIC_GRAPHS);
