import { expect, it } from "vitest";
import { decodeOutput } from "../../../../checks/sim/consensus/program/protocol.ts";
import { FAULTLESS, primary, searchProgram } from "./programs.ts";

it.for(["correct", "byte-order-mark"])("a program passes: %s", async (variant) => {
  expect(await searchProgram(primary(variant), FAULTLESS)).toMatchObject({
    problem: null,
    verdict: "nothing-found",
  });
});

it("a program of version 1 is refused in one sentence that says what to do", async () => {
  const { verdict, problem } = await searchProgram(primary("version-1"));

  expect(verdict).toBe("invalid-model");
  expect(problem?.message).toMatch(
    /speaks version 1 of the stepped protocol: make it answer "reset" with version 2, [^.]*$/,
  );
});

it.for<[object, string]>([
  [{ src: "n2", body: {} }, "src must be n1"],
  [{}, "a line needs src, dest and body"],
  [{ body: null }, "the body needs a type"],
  [{ body: { type: "constructor" } }, "unknown type"],
  [{ body: { type: "done", in_reply_to: 6 } }, "in_reply_to must be 7"],
  [{ body: { type: "apply", commands: ["c1"] } }, "unknown field"],
  [{ body: { type: "read_ok", in_reply_to: 1 } }, "value must be a list of commands"],
  [{ body: { type: "init_ok", operations: ["addMember"] } }, "operations must be a list"],
])("a line with %j is refused", ([fields, message]) => {
  const line = JSON.stringify({ src: "n1", dest: "sim", ...fields });
  expect(() => decodeOutput(line, 7, "n1")).toThrow(message);
});
