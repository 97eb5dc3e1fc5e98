/** A frame for tiny models. Each node has a set `votes`, and the invariant is that none is `done`. */
import {
  always,
  become,
  empty,
  int,
  type Model,
  NodeId,
  Schema as S,
  signed,
  vocabulary,
} from "../../../models/language/protocol.ts";
import type { Any } from "../../laws/table-models.ts";

export type ToyRule = (node: Any, event: Any, context: Any) => Any;

export interface Toy {
  /** Replaces or adds fields of the state, each with its schema and initial value. */
  readonly state?: Readonly<Record<string, readonly [schema: unknown, initial: unknown]>>;
  readonly receives?: Readonly<Record<string, object>>;
  /** A rule for a tag that is not in `receives` handles a request with a `value`. */
  readonly rules: Readonly<Record<string, ToyRule>>;
  readonly observe?: (node: Any, context: Any) => boolean;
  readonly holds?: (seen: { readonly node: readonly boolean[] }) => boolean;
  readonly quorum?: string;
  /** The number of nodes, if it is constant. Then n counts nodes of an idle role. */
  readonly constant?: number;
  /** Whether the nodes are interchangeable, as a proof by configurations requires. */
  readonly isUnordered?: true;
  readonly scenario?: object;
  /** The flaws of signatures in the bug `flawed`. */
  readonly flaws?: readonly unknown[];
  readonly countsInCertificates?: boolean;
}

export const Value = S.Literal("a", "b");
export const Signed = signed({ value: Value });

export const to: Any = vocabulary({
  parameters: S.Struct({}),
  roles: { node: { state: S.Struct({}) } },
}).to;

export const toyModelOf = (toy: Toy): Model => {
  const { rules, receives = {}, constant, flaws, countsInCertificates } = toy;
  const fields = Object.entries({
    sent: [S.Boolean, false],
    done: [S.Boolean, false],
    votes: [S.ReadonlySet(S.Struct({ by: NodeId, value: Value })), empty],
    ...toy.state,
  });
  const column = (at: number): Any =>
    Object.fromEntries(fields.map(([name, parts]) => [name, parts[at]]));
  const start = column(1);
  const requests = Object.keys(rules).filter((tag) => !(tag in receives));
  const { model, observe } = (vocabulary as Any)({
    parameters: S.Struct({ nodes: int(1, 9), traitors: int(0, 3), quorum: int(0, 20) }),
    roles: {
      node: {
        state: S.Struct(column(0)),
        ...(!toy.isUnordered && { ordered: "nodes may lead in turn" }),
        durable: ["done"],
        receives,
        requests: Object.fromEntries(requests.map((tag) => [tag, { value: Value }])),
      },
      ...(constant && { idle: { state: S.Struct({}) } }),
    },
  });
  return model({
    name: "toy",
    source: "a test",
    population: ({ nodes }: Any) => (constant ? { node: constant, idle: nodes } : { node: nodes }),
    traitors: "traitors",
    thresholds: { quorum: toy.quorum ?? "3" },
    ...(countsInCertificates !== undefined && { countsInCertificates }),
    initial: { node: () => [become(start)], ...(constant && { idle: () => [become({})] }) },
    rules: { node: rules, ...(constant && { idle: {} }) },
    properties: {
      safe: always(
        observe({ node: toy.observe ?? (({ done }: Any) => done) }),
        (toy.holds ?? (({ node }: Any) => !node.includes(true))) as Any,
      ),
    },
    scenarios: { only: { parameters: { nodes: 3, traitors: 0 }, network: "set", ...toy.scenario } },
    bugs: flaws ? { flawed: { breaks: "safe", in: "only", signatures: flaws } } : {},
  });
};
