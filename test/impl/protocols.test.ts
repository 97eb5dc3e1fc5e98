/** What the module `strategos/impl/NAME` of every bundled implementation must provide. */
import { describe, expect, it } from "vitest";
import { implFiles } from "../../checks/base/host/paths.ts";
import type { Protocol } from "../../impl/core.ts";
import { implementations } from "../../impl/index.ts";
import { keyValueStore } from "../../impl/services/key-value.ts";
import { generateKeys } from "../../impl/traitors/signed-messages.ts";
import { Cluster } from "./cluster.ts";

const [files, keys] = [implFiles(), generateKeys(4)];

/** The options that have no default. */
const REQUIRED: Readonly<Record<string, (self: number) => object>> = {
  "signed-messages": (self) => keys[self]!,
  pbft: (self) => ({ ...keys[self], cluster: "test", machine: keyValueStore }),
};

const MALFORMED = [null, 7, "append", [7], {}, { kind: "no-such-kind" }, { kind: 7 }];

describe.each(Object.keys(implementations))("strategos/impl/%s", async (name) => {
  const factory: (options: object) => Protocol = (await import(files[`strategos/impl/${name}`]!))
    .default;
  const protocolOf = (self: number, more = {}) => factory({ ...REQUIRED[name]?.(self), ...more });

  it("has its model's name, and refuses an unknown option", () => {
    expect(protocolOf(0).name).toBe(name);
    expect(() => protocolOf(0, { misspelt: 1 })).toThrow(/misspelt/);
  });

  it("refuses malformed messages, records and requests", () => {
    for (const codec of Object.values(protocolOf(0).codecs))
      for (const json of MALFORMED) expect(() => codec.decode(json)).toThrow(TypeError);
  });

  it("runs on four nodes, whose messages are refused if any field is damaged", () => {
    const cluster = new Cluster(protocolOf, { size: 4 });
    const codec = protocolOf(0).codecs.message;
    const samples = new Map<unknown, object>();
    cluster.passes = ({ message }) => {
      samples.set((message as { kind: unknown }).kind, message);
      return true;
    };
    cluster.run(1200);
    for (const { core } of cluster.nodes)
      expect(JSON.parse(JSON.stringify(core.view()))).toEqual(core.view());
    for (const message of samples.values()) {
      const json = codec.encode(message) as object;
      for (const field of Object.keys(json))
        expect(() => codec.decode({ ...json, [field]: -0.5 }), field).toThrow(TypeError);
    }
  });
});
