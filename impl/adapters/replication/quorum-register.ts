/** Conformance adapter for the quorum register. The model tracks versions only, not values. */
import { adapt, type Conversion, field, type ModelNode } from "../../adapter.ts";
import quorumRegister, {
  BLANK,
  type Copy,
  type Options,
} from "../../replication/quorum-register.ts";

/** The model's coordinators do not restart. */
const incarnation = 1;

const version: Conversion<{ number: number; by: string | null }, Copy> = {
  toCore: ({ number, by }, { numberOf }) =>
    by === null ? BLANK : { number, by: numberOf(by), incarnation, value: "" },
  toModel: ({ number, by }, { idOf }) => ({ number, by: number === 0 ? null : idOf(by) }),
};

const protocolOf = ({ parameters: { read, write, repair }, numbersIn }: ModelNode<Options>) =>
  quorumRegister({ read, write, repair, replicas: numbersIn("replica") });

export default adapt(protocolOf, {
  requests: { Write: { value: "" } },
  everyMessage: { incarnation, copy: field("version", version) },
  roles: {
    coordinator: ({ coordinator: { phase, isWriting, call, responders, copy } }, node) => ({
      phase,
      does: isWriting ? "write" : "read",
      call,
      answers: node.setOf(responders),
      version: version.toModel(copy, node),
    }),
    replica: ({ replica }, node) => ({ version: version.toModel(replica.copy, node) }),
  },
});
