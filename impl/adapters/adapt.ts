/**
 * Builds the conformance adapter of any `Protocol`. Messages, requests and records pass through the
 * protocol's codecs and JSON, so that a conformance check also tests those.
 */
import type { Send } from "../../models/language/protocol.ts";
import type { Core, Input, Protocol } from "../core.ts";
import { type Conversion, type Fields, messageOf } from "./conversions.ts";
import { type HostInput, TurnHost, viaJson } from "./hosted.ts";
import { memoised, type ModelNode, modelNodeOf } from "./model-node.ts";
import type { Adaptation, KindedTypes, Role } from "./translation.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "./types.ts";

/**
 * Creates the adapter for an implementation that is written as a `Protocol` of
 * `strategos/impl/core`. Messages, timers and requests are matched with the model's by name, so you
 * give only each role's state and what differs.
 *
 * @param protocolOf the protocol that a node runs. It is reused for all starts of that node.
 * @example
 * ```ts
 * import { adapt } from "strategos/adapter";
 * import type { Core, Protocol } from "strategos/impl/core";
 *
 * type Ping = {
 *   message: { kind: "ping" | "pong" };
 *   request: { kind: "ask" };
 *   record: never;
 *   result: null;
 * };
 * declare const ping: Protocol<Ping, Core<Ping> & { answers: number }>;
 *
 * export default adapt(() => ping, {
 *   roles: { server: ({ answers }) => ({ answers }), client: "model" },
 * });
 * ```
 * @category Adapting a Protocol
 */
export const adapt = <T extends KindedTypes, C extends Core<T>, P = unknown>(
  protocolOf: (node: ModelNode<P>) => Protocol<T, C>,
  adaptation: NoInfer<Adaptation<T, C, P>>,
): Adapter => {
  const { roles, numbering = Object.keys(roles) } = adaptation;
  const starterOf = (own: Role<T, C, P> | Role<T, C, P>["state"]): StartNode => {
    const role = { ...adaptation, ...(typeof own === "function" ? { state: own } : own) };
    // A check starts each node thousands of times, from the same context and initial state.
    const known = new WeakMap<object, WeakMap<object, Translator<T, C, P>>>();
    return (context, initial) =>
      memoised(
        memoised(known, context, () => new WeakMap()),
        initial,
        () => {
          const node = modelNodeOf(context, initial, numbering) as ModelNode<P>;
          return new Translator(role, node, protocolOf(node));
        },
      ).start();
  };
  const starters = Object.entries(roles).map(
    ([name, role]) => [name, role === "model" ? role : starterOf(role)] as const,
  );
  return { roles: Object.fromEntries(starters) };
};

/** The tag does not tell, since a model without connections may have a message of that name. */
const isNotice = (event: NodeEvent): boolean => "notice" in event;

/** Runs the cores of one node of the model. */
class Translator<T extends KindedTypes, C extends Core<T>, P> {
  readonly #role: Role<T, C, P>;
  readonly #node: ModelNode<P>;
  readonly #protocol: Protocol<T, C>;
  readonly #peers: readonly number[];
  readonly #linksUp: readonly Extract<Input, { kind: "link" }>[];
  readonly #inputs = new WeakMap<NodeEvent, readonly HostInput<T>[]>();
  /** The model's tag for each kind of message. */
  readonly #tags: Map<string, string>;
  readonly #conversions = new Map<string, Conversion<Fields, object, P>>();

  constructor(role: Role<T, C, P>, node: ModelNode<P>, protocol: Protocol<T, C>) {
    this.#role = role;
    this.#node = node;
    this.#protocol = protocol;
    const all = [...node.ids.keys()];
    this.#peers = role.peers?.(node) ?? all;
    this.#linksUp = all
      .filter((peer) => peer !== node.self)
      .map((peer) => ({ kind: "link", peer, up: true }));
    this.#tags = new Map(Object.entries(role.names ?? {}).map(([tag, kind]) => [kind, tag]));
  }

  start(): RunningNode {
    const boot = { self: this.#node.self, peers: this.#peers, incarnation: 1, records: [] };
    return this.#run(new TurnHost(this.#protocol, boot, { unit: this.#role.unit, now: 0 }));
  }

  /** @param awaited the peers whose links come up only with the notice `Reconnected`. */
  #run(host: TurnHost<T, C>, awaited: readonly string[] = []): RunningNode {
    const role = this.#role;
    const node = this.#node;
    const { unit } = role;
    for (const input of this.#linksUp)
      if (awaited.includes(node.ids[input.peer]!)) host.expect(input.peer);
      else host.take(input);
    for (const input of role.started?.(node, host) ?? []) host.take(input);
    return {
      sent: this.#endTurn(host),
      take: (event) => {
        const inputs =
          role.inputs?.[event.tag]?.(event.fields, node, host, event) ??
          memoised(this.#inputs, event, () => this.#inputsOf(event)).filter(
            (input) => input.kind !== "timer" || host.mayFire(input.name),
          );
        for (const input of inputs) host.take(input, isNotice(event));
        return this.#endTurn(host);
      },
      state: () => role.state(host.core, node, host),
      ...(unit !== undefined && { elapse: (duration) => void (host.now += duration * unit) }),
      restarted: (loss, peers?: readonly string[]) =>
        this.#run(host.restarted(loss, role.survivors), peers),
    };
  }

  #inputsOf(event: NodeEvent): readonly HostInput<T>[] {
    const { kind, tag, from, fields } = event;
    const { names, receives, requests } = this.#role;
    const node = this.#node;
    const { codecs } = this.#protocol;
    const name = names?.[tag] ?? tag.replaceAll(/\B[A-Z]/g, "-$&").toLowerCase();
    if (isNotice(event))
      return [{ kind: "link", peer: node.numberOf(from), up: tag === "Reconnected" }];
    if (kind === "request") {
      const request = messageOf(requests?.[tag] ?? {}, { kind: name }).toCore(fields, node, event);
      return [{ kind, request: viaJson(codecs.request, request, kind) }];
    }
    if (kind !== "message") {
      const numbered = (value: unknown) =>
        node.numberOf(value) < 0 ? value : node.numberOf(value);
      return [{ kind: "timer", name: [name, ...Object.values(fields).map(numbered)].join(":") }];
    }
    const message =
      receives?.[tag] === undefined
        ? { ...this.#conversionOf(name).toCore(fields, node, event), kind: name }
        : receives[tag](fields, node, event);
    if (message === null) return [];
    return [{ kind, from: node.numberOf(from), message: viaJson(codecs.message, message, kind) }];
  }

  #endTurn(host: TurnHost<T, C>): readonly Send[] {
    const sends: Send[] = [];
    for (const sent of host.endTurn()) {
      const message = viaJson(this.#protocol.codecs.message, sent, "message");
      const { kind, ...fields } = message;
      const translate = this.#role.sends?.[kind as T["message"]["kind"]];
      const translated =
        translate === undefined
          ? this.#conversionOf(kind).toModel(fields, this.#node)
          : translate(message as never, this.#node, host);
      if (translated === null) continue;
      const { tag = this.#tagOf(kind), ...payload } = translated as { readonly tag?: string };
      sends.push({ to: this.#node.idsOf(sent.to), tag, payload });
    }
    return sends;
  }

  #conversionOf(kind: string): Conversion<Fields, object, P> {
    return memoised(this.#conversions, kind, () =>
      messageOf(this.#role.messages?.[kind as T["message"]["kind"]] ?? {}, this.#role.everyMessage),
    );
  }

  #tagOf(kind: string): string {
    return memoised(this.#tags, kind, () =>
      kind.replaceAll(/(?:^|-)(.)/g, (_, first: string) => first.toUpperCase()),
    );
  }
}
