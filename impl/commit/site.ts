/**
 * Makes a `Protocol` of the roles of a commit protocol. A role says when each of its timers runs
 * instead of setting them, so that a node that has recovered from its log has all that it needs.
 */
import { match } from "ts-pattern";
import { codecOf, Schema as S, variant } from "../codec.ts";
import {
  after,
  type Boot,
  type Core,
  type Input,
  type Output,
  output,
  type Protocol,
  refused,
  type Timer,
  type Types,
} from "../core.ts";
import { Group } from "../parts/group.ts";
import { Waiting } from "../parts/waiting.ts";

export type Outcome = "committed" | "aborted";

export const outcomeOf = (phase: string): Outcome | null =>
  phase === "committed" || phase === "aborted" ? phase : null;

/** The request that only waits for the transaction's outcome. */
export const AwaitOutcome = variant("outcome", {});

/** The first record of every log. A node refuses to restart with another setup. */
const Founding = variant("founded", { version: S.Literal(1), setup: S.String });
export type Founding = typeof Founding.Type;

export interface SiteTypes extends Types {
  readonly request: { readonly kind: string };
}

/** The types of the protocol whose roles have the types `T`. */
export interface Founded<T extends SiteTypes> extends Types {
  readonly message: T["message"];
  readonly record: T["record"] | Founding;
  readonly request: T["request"];
  readonly result: T["result"];
}

export type Reaction<T extends Types> = Partial<Pick<Output<T>, "records" | "messages" | "events">>;

/** One incarnation of a node, as the coordinator or as a participant. */
export interface Site<T extends SiteTypes, View> {
  /** The options on which the meaning of the node's log depends, as text. */
  readonly setup?: string;
  readonly started?: Reaction<T>;
  /**
   * The handler of each kind of request that this role takes. A handler refuses a request by
   * returning the reason.
   */
  readonly requests: {
    readonly [Kind in T["request"]["kind"]]?: (
      request: Extract<T["request"], { kind: Kind }>,
    ) => Reaction<T> | string;
  };
  /**
   * The role's timers, by name. Each fires every `period` milliseconds for as long as it `runs`.
   */
  readonly timers: Readonly<Record<string, SiteTimer<T>>>;
  receive(from: number, message: T["message"]): Reaction<T>;
  /** Called when the link to a peer goes up or down, after the `Group` has recorded that. */
  link?(peer: number, up: boolean): Reaction<T>;
  /** The result of all requests; null while they must wait. */
  result(): T["result"] | null;
  /**
   * Returns records that can replace the log. Only a role whose log grows without bound needs it.
   */
  checkpoint?(): readonly T["record"][];
  view(): View;
}

export interface SiteTimer<T extends Types> {
  readonly period: number;
  runs(): boolean;
  fire(): Reaction<T>;
}

export interface SiteBoot<T extends SiteTypes> {
  readonly group: Group;
  readonly isRestart: boolean;
  readonly records: readonly T["record"][];
}

export interface SiteCore<T extends SiteTypes, View extends object> extends Core<Founded<T>> {
  begin(): Output<Founded<T>>;
  view(): View;
}

export const siteCodecs = <T extends SiteTypes>(schemas: {
  readonly [Name in "message" | "record" | "request"]: S.Schema<T[Name]>;
}): Protocol<Founded<T>>["codecs"] => ({
  message: codecOf(schemas.message),
  record: codecOf(S.Union(Founding, schemas.record)),
  request: codecOf(schemas.request),
});

/** @throws RangeError for a log with another setup */
export const siteCore = <T extends SiteTypes, View extends object>(
  boot: Boot<Founded<T>>,
  siteOf: (boot: SiteBoot<T>) => Site<T, View>,
): SiteCore<T, View> => new SiteNode(boot, siteOf);

/** The number of records after which a checkpoint replaces the log. */
const RECORDS_MAX = 1_024;

class SiteNode<T extends SiteTypes, View extends object> implements SiteCore<T, View> {
  readonly #group: Group;
  readonly #site: Site<T, View>;
  readonly #founding: Founding;
  readonly #waiting = new Waiting<T["result"]>();
  readonly #runningTimers = new Set<string>();
  readonly #isFounded: boolean;
  #records: number;

  constructor(boot: Boot<Founded<T>>, siteOf: (boot: SiteBoot<T>) => Site<T, View>) {
    const group = new Group(boot);
    if (group.size < 2) throw new RangeError("a commit protocol needs at least two nodes");

    const [first, ...records] = boot.records as readonly [Founding?, ...T["record"][]];
    const site = siteOf({ group, isRestart: boot.incarnation > 1, records });
    const setup = `node ${group.self} of ${group.size}${site.setup ?? ""}`;
    if (first !== undefined && first.setup !== setup)
      throw new RangeError(`the log is of ${first.setup}, not of ${setup}`);

    this.#founding = { kind: "founded", version: 1, setup };
    this.#group = group;
    this.#site = site;
    this.#records = records.length;
    this.#isFounded = first !== undefined;
  }

  begin(): Output<Founded<T>> {
    return this.#finish({
      ...this.#site.started,
      records: this.#isFounded ? [] : [this.#founding],
    });
  }

  view(): View {
    return this.#site.view();
  }

  take(input: Input<Founded<T>>): Output<Founded<T>> {
    if (input.kind === "flush" || input.kind === "synced") return output();

    const site = this.#site;
    const group = this.#group;
    const reaction = match(input)
      .returnType<Reaction<T> | undefined>()
      .with({ kind: "message" }, ({ from, message }) =>
        group.has(from) ? site.receive(from, message) : undefined,
      )
      .with({ kind: "request" }, ({ id, request }) => this.#request(id, request))
      .with({ kind: "timer" }, ({ name }) => {
        this.#runningTimers.delete(name);
        return site.timers[name]?.fire();
      })
      .with({ kind: "link" }, (link) => {
        group.link(link);
        return site.link?.(link.peer, link.up);
      })
      .exhaustive();
    return this.#finish(reaction);
  }

  /** Adds the timers, answers and checkpoint that the site's new state calls for. */
  #finish({ records = [], messages = [], events = [] }: Reaction<Founded<T>> = {}): Output<
    Founded<T>
  > {
    const site = this.#site;
    const timers: Timer[] = [];
    for (const name in site.timers) {
      const timer = site.timers[name]!;
      if (timer.runs() === this.#runningTimers.has(name)) continue;
      if (this.#runningTimers.delete(name)) timers.push({ name, after: null });
      else {
        this.#runningTimers.add(name);
        timers.push(after(name, timer.period));
      }
    }

    this.#records += records.length;
    const state = this.#records < RECORDS_MAX ? undefined : site.checkpoint?.();
    if (state !== undefined) this.#records = 0;

    const answers = this.#waiting.answers(site.result());
    const checkpoint = state && [this.#founding, ...state];
    return output({ records, messages, timers, events: [...events, ...answers], checkpoint });
  }

  #request(id: number, request: T["request"]): Reaction<T> {
    const handle = this.#site.requests[request.kind as T["request"]["kind"]];
    if (handle === undefined) return { events: [refused(id, "wrong-role")] };
    if (this.#waiting.isFull) return { events: [refused(id, "busy")] };

    const reaction = handle(request as never);
    if (typeof reaction === "string") return { events: [refused(id, reaction)] };

    this.#waiting.add(id);
    return reaction;
  }
}
