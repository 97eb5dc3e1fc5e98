/** Tests what a signature passes for if its verification has flaws. */
import { describe, expect, it } from "vitest";
import { flawsOf } from "../../../checks/model/byzantine/signature-flaws.ts";
import { Signatures } from "../../../checks/model/byzantine/signatures.ts";
import { shapeOf } from "../../../checks/model/schema/read.ts";
import {
  certificate,
  int,
  mixedCertificate,
  passesFor,
  Schema as S,
  type SignatureFlaw,
  signed,
} from "../../../models/language/protocol.ts";

const View = int(0, 1);
const [A, B, C] = [signed({ view: View }), signed({ view: View }), signed({ view: View })];
const Wide = signed({ view: int(1, 2), name: S.String });
const Late = signed({ view: S.Literal("last") });
const SCHEMAS = {
  A,
  B,
  Late,
  Wide,
  OfA: certificate(A, 3),
  OfC: certificate(C, 2),
  Mixed: mixedCertificate(B, 2),
};
const messages = Object.entries(SCHEMAS).map(([tag, schema]) => ({
  tag,
  shape: shapeOf(schema, {}),
}));
const ids = ["x", "y", "z"];
const signaturesWith = (...flaws: readonly SignatureFlaw[]): Signatures =>
  new Signatures(
    messages.map(({ shape }) => shape),
    ids,
    flawsOf("bug weak", flaws, { parameters: {}, ids, messages }),
  );

describe("passesFor", () => {
  /** Whether the holder of one value, who cannot sign, can show another. */
  const passes = (
    signatures: Signatures,
    held: readonly [keyof typeof SCHEMAS, object],
    shown: typeof held,
  ): boolean => {
    const shape = (tag: string) => messages.find((message) => message.tag === tag)!.shape;
    const known = signatures.withLookalikes(signatures.within(shape(held[0]), held[1]));
    const keys = new Set(known.map(signatures.keyOf));
    return signatures.within(shape(shown[0]), shown[1]).every((signed) =>
      signatures.canMake(
        signed,
        () => false,
        (key) => keys.has(key),
      ),
    );
  };

  it("keeps the signer and the covered fields, and works in one direction", () => {
    const signatures = signaturesWith(passesFor(A, B));
    const vote = { view: 0, by: "x" };
    expect(passes(signatures, ["A", vote], ["B", vote])).toBe(true);
    expect(passes(signatures, ["A", vote], ["B", { ...vote, by: "y" }])).toBe(false);
    expect(passes(signatures, ["A", vote], ["B", { ...vote, view: 1 }])).toBe(false);
    expect(passes(signatures, ["B", vote], ["A", vote])).toBe(false);
  });

  it("carries over to threshold certificates along chains of flaws", () => {
    const chain = [passesFor(B, C), passesFor(A, B)];
    const held = ["OfA", { view: 0 }] as const;
    expect(passes(signaturesWith(...chain), held, ["OfC", { view: 0 }])).toBe(true);
    expect(passes(signaturesWith(...chain), held, ["OfC", { view: 1 }])).toBe(false);
    const anyView = signaturesWith(...chain, passesFor(B, B, "view"));
    expect(passes(anyView, held, ["Mixed", new Set([{ view: 1 }])])).toBe(true);
    expect(passes(signaturesWith(passesFor(C, A)), ["OfC", { view: 0 }], held)).toBe(false);
  });

  it.each([
    [passesFor(A, A), "name the fields that the signature leaves out"],
    [passesFor(A, A, "veiw" as "view"), 'unknown field "veiw"'],
    [passesFor(A, A, "by" as "view"), 'unknown field "by"'],
    [passesFor(SCHEMAS.OfA, A), "the first schema must be made by signed(...)"],
    [passesFor(A, View), "the second schema is neither signed nor a certificate"],
    [passesFor(signed({}), A), "no message contains the first schema"],
    [passesFor(A, certificate(A)), "no message contains the second schema"],
    [passesFor(A, SCHEMAS.OfA, "view"), "a certificate takes no fields"],
    [passesFor(A, SCHEMAS.OfC), "the certificate is of another schema"],
    [passesFor(Late, A), "the schemas share no value of view; name it"],
    [passesFor(A, Wide), "the first schema has no field name"],
    [passesFor(A, Wide, "name"), "every value is tried, and name has infinitely many values"],
  ])("refuses a flaw that cannot be applied (%#)", (flaw, message) => {
    expect(() => signaturesWith(flaw)).toThrow(`bug weak: signatures[0]: ${message}`);
  });
});
