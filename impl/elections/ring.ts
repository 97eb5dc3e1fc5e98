/**
 * Runs a station of a unidirectional ring whose nodes never crash. Node n sends to node n + 1.
 * The request `start` is answered with whether the node is elected.
 */
import { match } from "ts-pattern";
import { codecOf, NO_VALUES, Positive, Schema as S, variant } from "../codec.ts";
import { type Boot, type Core, type Event, type Input, type Output, output } from "../core.ts";
import { Group } from "../parts/group.ts";
import { Waiting } from "../parts/waiting.ts";

const Message = variant("id", { id: Positive });

export interface RingTypes {
  readonly message: typeof Message.Type;
  readonly record: never;
  readonly request: { readonly kind: "start" };
  readonly result: boolean;
}

export const RING = {
  links: "reliable",
  isCrashStop: true,
  codecs: { message: codecOf(Message), record: NO_VALUES, request: codecOf(variant("start", {})) },
} as const;

export const RingOptions = S.Struct({
  /** The distinct ids of the nodes; null for 1, 2, 3 and so on. */
  ids: S.NullOr(S.Array(Positive)),
  /** Whether a station starts with its node, instead of at the request `start`. */
  startsAtOnce: S.Boolean,
});

/** The methods return the ids to send to the next station. */
interface Station {
  readonly phase: "asleep" | "candidate" | "beaten" | "lost" | "leader";
  start(): number | readonly number[] | null;
  receive(id: number): number | readonly number[] | null;
}

export class RingNode<S extends Station> implements Core<RingTypes> {
  readonly station: S;
  readonly #group: Group;
  readonly #ids: readonly number[];
  readonly #waiting = new Waiting<boolean>();
  /** The ids that wait for the link to the next station. */
  readonly #outbox = new Set<number>();

  constructor(
    boot: Boot<RingTypes>,
    { ids, startsAtOnce }: typeof RingOptions.Type,
    stationOf: (id: number) => S,
  ) {
    this.#group = new Group(boot);
    const { size } = this.#group;
    this.#ids = ids ?? Array.from({ length: size }, (_, node) => node + 1);
    if (this.#ids.length !== size || new Set(this.#ids).size !== size)
      throw new RangeError(`option ids: expected ${size} distinct ids`);
    this.station = stationOf(this.#ids[boot.self]!);
    if (startsAtOnce) this.#post(this.station.start());
  }

  take(input: Input<RingTypes>): Output<RingTypes> {
    return match(input)
      .returnType<Output<RingTypes>>()
      .with({ kind: "message" }, ({ message: { id } }) =>
        this.#post(this.#ids.includes(id) ? this.station.receive(id) : null),
      )
      .with({ kind: "request" }, ({ id }) =>
        this.#post(this.station.start(), this.#waiting.add(id)),
      )
      .with({ kind: "link" }, (link) => output(this.#group.link(link)))
      .with({ kind: "flush" }, () => this.#flush())
      .with({ kind: "timer" }, { kind: "synced" }, () => output())
      .exhaustive();
  }

  view(): object {
    return { phase: this.station.phase };
  }

  #post(
    ids: ReturnType<Station["start"]>,
    events: readonly Event<boolean>[] = [],
  ): Output<RingTypes> {
    for (const id of [ids ?? []].flat()) this.#outbox.add(id);
    return output({ events });
  }

  #flush(): Output<RingTypes> {
    const { phase } = this.station;
    const next = (this.#group.self + 1) % this.#group.size;
    const ids = this.#group.isUp(next) ? [...this.#outbox] : [];
    if (ids.length > 0) this.#outbox.clear();
    const isOver = phase === "leader" || phase === "lost";
    return output({
      messages: ids.map((id) => ({ to: [next], kind: "id" as const, id })),
      events: this.#waiting.answers(isOver ? phase === "leader" : null),
    });
  }
}
