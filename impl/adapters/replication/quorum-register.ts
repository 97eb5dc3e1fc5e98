/** Conformance adapter for the quorum register. The model tracks versions only, not values. */
import type { NodeId } from "../../../models/language/protocol.ts";
import quorumRegister, {
  BLANK,
  type Copy,
  type Options,
} from "../../replication/quorum-register.ts";
import { adapt } from "../adapt.ts";
import type { ModelNode } from "../model-node.ts";

interface Version {
  readonly number: number;
  readonly by: NodeId | null;
}

/** The model's coordinators do not restart. */
const incarnation = 1;

const versionOf = ({ number, by }: Copy, { idOf }: ModelNode): Version => ({
  number,
  by: number === 0 ? null : idOf(by),
});
const copyOf = ({ number, by }: Version, { numberOf }: ModelNode): Copy =>
  by === null ? BLANK : { number, by: numberOf(by), incarnation, value: "" };

const protocolOf = ({ parameters: { read, write, repair }, numbersIn }: ModelNode<Options>) =>
  quorumRegister({ read, write, repair, replicas: numbersIn("replica") });

export default adapt(protocolOf, {
  inputs: { Write: () => [{ kind: "request", request: { kind: "write", value: "" } }] },
  receives: {
    Ask: ({ call }) => ({ kind: "ask", incarnation, call }),
    Holds: ({ call, version }, node) => ({
      kind: "holds",
      incarnation,
      call,
      copy: copyOf(version, node),
    }),
    Store: ({ call, version }, node) => ({
      kind: "store",
      incarnation,
      call,
      copy: copyOf(version, node),
    }),
    Stored: ({ call }) => ({ kind: "stored", incarnation, call }),
  },
  sends: {
    ask: ({ call }) => ({ call }),
    holds: ({ call, copy }, node) => ({ call, version: versionOf(copy, node) }),
    store: ({ call, copy }, node) => ({ call, version: versionOf(copy, node) }),
    stored: ({ call }) => ({ call }),
  },
  roles: {
    coordinator: {
      state: ({ coordinator: { phase, isWriting, call, responders, copy } }, node) => ({
        phase,
        does: isWriting ? "write" : "read",
        call,
        answers: node.setOf(responders),
        version: versionOf(copy, node),
      }),
    },
    replica: { state: ({ replica }, node) => ({ version: versionOf(replica.copy, node) }) },
  },
});
