/**
 * Conformance adapter for Signed Messages, SM(m). The model records only the set of signers; the
 * adapter holds every general's key, so it can turn that set into real signatures.
 */
import { generateKeyPairSync, type KeyPairKeyObjectResult } from "node:crypto";
import type { Context, NodeId, Send } from "../../../models/language/protocol.ts";
import type { Adapter, NodeEvent, RunningNode, StartNode } from "../../adapter.ts";
import type { Step } from "../../step.ts";
import { sitesOf } from "../../sites.ts";
import { ATTACK, type Order, RETREAT } from "../../traitors/oral-messages/generals.ts";
import {
  Commander,
  Lieutenant,
  type Message,
  type GeneralConfig,
} from "../../traitors/signed-messages.ts";
import { decode, encode, signOrder } from "../../traitors/signed-orders.ts";

const CAMPAIGN = "one run of the model";
const KEYS: KeyPairKeyObjectResult[] = [];
const keysOf = (general: number) => (KEYS[general] ??= generateKeyPairSync("ed25519"));

const wordOf = (order: Order): "attack" | "retreat" => (order === ATTACK ? "attack" : "retreat");
const orderOf = (word: unknown): Order => (word === "attack" ? ATTACK : RETREAT);

/** Signature cache: signing is slow, and a conformance check repeats the same signatures. */
const SIGNED = new Map<string, Uint8Array>();
const signatureOf = (general: number, order: Order): Uint8Array => {
  const key = `${general} ${order}`;
  const known = SIGNED.get(key) ?? signOrder(CAMPAIGN, order, keysOf(general).privateKey);
  SIGNED.set(key, known);
  return known;
};

const generalOf = (context: Context) => {
  const { ids, siteOf, idsOf } = sitesOf(context, "commander", "lieutenant");
  const self = siteOf(context.self);
  const known: GeneralConfig = {
    campaign: CAMPAIGN,
    self,
    privateKey: keysOf(self).privateKey,
    keys: ids.map((_, general) => keysOf(general).publicKey),
  };
  const sendsOf = ({ messages }: Step<Message>): readonly Send[] =>
    messages.map(({ to, bytes }) => {
      const { order, signatures } = decode(bytes)!;
      const signed = { order: wordOf(order), by: new Set(idsOf([...signatures.keys()])) };
      return { to: idsOf(to), tag: "Order", payload: { signed } };
    });
  const bytesOf = ({ fields }: NodeEvent): Uint8Array => {
    const { order: word, by } = fields["signed"] as { order: string; by: ReadonlySet<NodeId> };
    const order = orderOf(word);
    const signers = [...by].map(siteOf);
    const signatures = new Map(signers.map((one) => [one, signatureOf(one, order)]));
    return encode({ order, signatures });
  };
  return { known, sendsOf, bytesOf };
};

const commander: StartNode = (context, initial): RunningNode => {
  const { known, sendsOf } = generalOf(context);
  const core = new Commander(known, orderOf((initial as { order?: unknown }).order));
  return {
    take: ({ round }) => sendsOf(core.endRound(round)),
    state: () => ({ order: wordOf(core.order) }),
  };
};

const lieutenant: StartNode<{ m: number }> = (context): RunningNode => {
  const { known, sendsOf, bytesOf } = generalOf(context);
  const core = new Lieutenant(known, context.parameters.m);
  return {
    take: (event) => {
      if (event.kind !== "round") return sendsOf(core.receive(event.round, bytesOf(event)));
      core.endRound(event.round);
      return [];
    },
    state: () => ({
      orders: new Set([...core.orders].map(wordOf)),
      decision: core.decision === null ? null : wordOf(core.decision),
    }),
  };
};

const adapter: Adapter = { roles: { commander, lieutenant } };
export default adapter;
