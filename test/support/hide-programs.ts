/** Runs before each test file that must need no program but Node. */
import { inject } from "vitest";
import { hideOtherPrograms } from "./bare-machine.mjs";

hideOtherPrograms(inject("baseTools"));
