/** The client of `saver.ts` as code. */
import type { Adapter, RunningNode } from "../../../../impl/adapter.ts";
import type { NodeId } from "../../../../models/language/protocol.ts";

interface Variant {
  /** A defect: it does not write again after a restart. */
  readonly forgets?: true;
}

export const saverOf = (variant: Variant, restarts = 0): RunningNode => {
  const send = (tag: string, fields: object) => [{ to: ["store" as NodeId], tag, payload: fields }];
  const write = send("Write", { key: "own", value: 1 });
  let phase = "writing";
  return {
    sent: variant.forgets && restarts > 0 ? [] : write,
    state: () => ({ phase }),
    restarted: () => saverOf(variant, restarts + 1),
    take: ({ tag, fields }) => {
      if (Object.keys(fields).some((name) => !["key", "value"].includes(name)))
        throw new Error(`a field of ${tag} is not in the manual`);
      if (tag === "Missing") return send("Read", { key: "own" });
      if (tag === "Found") phase = fields["value"] === 1 ? "saved" : "lost";
      else phase = tag === "Failed" ? "retrying" : "reading";
      return tag === "Found" ? [] : tag === "Failed" ? write : send("Read", { key: "other" });
    },
  };
};

export const saverAdapter = (variant: Variant = {}): Adapter => ({
  roles: { store: "model", client: () => saverOf(variant) },
});
