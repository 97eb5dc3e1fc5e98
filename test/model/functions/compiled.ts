/** Turns text into a live function, which the test runner's compiler has not changed. */
import { compileFunction } from "node:vm";

/** @param outer declarations that the function closes over. */
export const functionOf = (text: string, outer = ""): object =>
  compileFunction(`${outer};\nreturn ${text};`)() as object;
