/** Runs before each file of the fast set, which must need no program but Node. */
import { inject } from "vitest";
import { hideOtherPrograms } from "./bare-machine.mjs";

hideOtherPrograms(inject("baseTools"));
