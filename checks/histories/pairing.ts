/** Pairs the invocations of a history with their completions, as Jepsen does: by client. */

interface Event {
  readonly client: unknown;
  /** If given, events are paired by it instead. */
  readonly id?: number;
  /** `call` for an invocation; any other kind is a completion. */
  readonly kind: string;
}

type Invocation<E> = Extract<E, { readonly kind: "call" }>;
type Completion<E> = Exclude<E, { readonly kind: "call" }>;

/** An event and its zero-based position among the events. */
export interface Indexed<E> {
  readonly event: E;
  readonly at: number;
}

/** The two events of one operation. A history may lack either. */
export type EventPair<E> =
  | { readonly invoked: Indexed<Invocation<E>>; readonly completed: null }
  | { readonly invoked: Indexed<Invocation<E>> | null; readonly completed: Indexed<Completion<E>> };

/**
 * Visits each operation when it ends: at its completion, at its client's next invocation, or at the
 * end of the history.
 * @param onOverlap called if a client invokes an operation while another is pending; may throw.
 */
export const forEachPair = <E extends Event>(
  events: Iterable<E>,
  visit: (pair: EventPair<E>) => void,
  onOverlap?: (pending: Invocation<E>, next: Invocation<E>) => void,
): void => {
  // A client keeps its entry between calls, since deleting it would make the map rehash often.
  const pending = new Map<unknown, Indexed<Invocation<E>> | null>();
  let at = 0;
  for (const event of events) {
    const slot = event.id ?? event.client;
    const invoked = pending.get(slot) ?? null;
    if (isInvocation(event)) {
      pending.set(slot, { event, at: at++ });
      if (invoked === null) continue;
      onOverlap?.(invoked.event, event);
      visit({ invoked, completed: null });
    } else {
      if (event.id === undefined) pending.set(slot, null);
      else pending.delete(slot);
      visit({ invoked, completed: { event: event as Completion<E>, at: at++ } });
    }
  }
  const unfinished = [...pending.values()].filter((invoked) => invoked !== null);
  for (const invoked of unfinished.toSorted((one, other) => one.at - other.at))
    visit({ invoked, completed: null });
};

const isInvocation = <E extends Event>(event: E): event is Invocation<E> => event.kind === "call";
