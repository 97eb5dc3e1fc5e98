/** Type-level tests of the helpers that record client histories for linearizability. */
import {
  int,
  linearizable,
  lock,
  NodeId,
  register,
  registerOf,
  Schema as S,
  session,
} from "../../models/language/protocol.ts";
import { decoderOf } from "../../models/language/schema-codec.ts";

const clients = linearizable(register(0), registerOf(int(0, 3)));
const [client] = decoderOf(S.Tuple(NodeId))(["client1"]);

clients.called(clients.initial, client, { do: "write", value: 1 });

// @ts-expect-error a call that a register does not have
clients.called(clients.initial, client, { do: "reed" });

// @ts-expect-error a value that the register does not have
clients.called(clients.initial, client, { do: "write", value: "one" });

// @ts-expect-error a response that the register never returns
clients.answered(clients.initial, client, "one");

// @ts-expect-error a client that is not a node id
clients.called(clients.initial, "client1", { do: "read" });

// @ts-expect-error a failure has no response
clients.failed(clients.initial, client, 0);

// @ts-expect-error an initial value of the wrong type
linearizable(register("none"), registerOf(int(0, 3)));

// @ts-expect-error a lock with the schemas of a register
linearizable(lock, registerOf(int(0, 3)));

// @ts-expect-error a guarantee that does not exist
session("read-our-writes", int(0, 3));

// The history variable can have extra fields, and the helpers preserve them.
const counted = S.Struct({ ...clients.history.fields, writes: int(0, 9) });
const history: typeof counted.Type = { ...clients.initial, writes: 1 };
clients.called(history, client, { do: "read" }).writes.toFixed();
clients.gaveUp(clients.failed(history, client), client).writes.toFixed();

// An unexplained failure has an `answer` too, so that properties can observe it.
clients.initial.unexplained!.answer satisfies number | boolean | null;

// Register values may be node ids or literals.
linearizable(register<NodeId | null>(null), registerOf(S.NullOr(NodeId)));
linearizable(register<"free" | "taken">("free"), registerOf(S.Literal("free", "taken")));
