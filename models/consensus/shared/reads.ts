/** The linearizability check of a replicated register, shared by the models of leader reads. */
import {
  int,
  linearizable,
  type NodeId,
  register,
  registerOf,
  Schema as S,
} from "../../language/protocol.ts";

export const clients = linearizable(register(0), registerOf(int(0, 9)));

export const History = S.Struct({
  ...clients.history.fields,
  /** Whether some read has returned a written value, rather than the initial one. */
  hasRead: S.Boolean,
});
type History = typeof History.Type;

export const initial: History = { ...clients.initial, hasRead: false };

/** Records the response to a client's pending request. The response to a write is `null`. */
export const answered = (history: History, client: NodeId, answer: number | null): History =>
  clients.answered({ ...history, hasRead: history.hasRead || (answer ?? 0) > 0 }, client, answer);
