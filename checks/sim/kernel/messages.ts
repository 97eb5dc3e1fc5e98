/**
 * Single messages between machines, which unlike TCP's data may be lost, repeated or reordered. The
 * faults `drop` and `duplicate` count against the sender's budget. They never affect a message that
 * a machine sends to itself.
 */
import type { ChoicePoint } from "./choices.ts";
import { amountOfFault, FAULTS_AT, faultsOf } from "./faults.ts";
import type { Machine, Run } from "./interfaces.ts";
import { Link, type Packet } from "./link.ts";
import type { Origin } from "./log.ts";
import { isDelay, LATENCY } from "./time.ts";

/**
 * `unreliable` links lose, duplicate and reorder messages. `ordered` links only lose them, and
 * `reliable` links do neither.
 */
type Links = "unreliable" | "ordered" | "reliable";

/** What all messages from one machine to another share. */
interface Channel {
  /** Null if each message has a link of its own, so that it can overtake the others. */
  readonly link: Link | null;
  /** Null if no fault can affect the messages. */
  readonly point: ChoicePoint | null;
}

interface SentMessage {
  readonly from: Machine;
  readonly to: Machine;
  readonly packet: Packet;
  readonly origin: Origin | null;
}

const createMessages = () => ({
  /** The channels of each kind, indexed by the ids of the sender and the receiver. */
  channels: { unreliable: [], ordered: [], reliable: [] } as Record<Links, Channel[][]>,
  /** The messages that may arrive again, indexed by the id of the receiver. */
  repeatable: [] as SentMessage[][],
});

/** The messages to a machine so far that may arrive again. Only runs with aimed faults keep them. */
export const repeatableMessages = ({ run, id }: Machine): SentMessage[] =>
  (run.extension(createMessages).repeatable[id] ??= []);

/** Sends a packet. Its `deliver` is called once for each copy that arrives. */
export const sendMessage = (from: Machine, to: Machine, packet: Packet, links: Links): void => {
  const { run } = from;
  const channels = (run.extension(createMessages).channels[links][from.id] ??= []);
  const { link, point } = (channels[to.id] ??= openChannel(run, from, to, links));

  const fault = point && run.choices.choose(point);
  if (fault === "drop") {
    faultsOf(run).budgets.spend("drop", from.name);
    run.noteDisturbance(LATENCY);
    run.log?.lose(run.log.send(from.name, to.name, packet.label));
    return;
  }

  const origin = (link ?? new Link(from, to, "lossy")).send(packet);
  if (link !== null || point === null) return;

  const message = { from, to, packet, origin };
  if (run.choices.aimsFaults) repeatableMessages(to).push(message);
  for (let copy = fault; copy !== null; copy = chooseFurtherCopy(message, point))
    repeatMessage(message, Number(amountOfFault(copy)));
};

const isDuplicate = (value: string): boolean => value.startsWith("duplicate ");

/** Lets the search duplicate a message once more. */
const chooseFurtherCopy = ({ from, to }: SentMessage, { menu, allows }: ChoicePoint) => {
  const { choices } = from.run;
  return choices.choose(
    choices.point(`copy ${from.name}>${to.name}`, {
      kind: "io",
      menu: () => menu().filter(([first]) => isDuplicate(first!)),
      allows: (value) => isDuplicate(value) && allows(value),
    }),
  );
};

/** Lets a copy of a message arrive in `delay` ms, and charges it to the budget. */
export const repeatMessage = ({ from, to, packet, origin }: SentMessage, delay: number): void => {
  const { run } = from;
  faultsOf(run).budgets.spend("duplicate", from.name);
  run.noteDisturbance(delay);
  const copy = origin && { ...origin };
  run.log?.affect(copy);
  new Link(from, to, "copy").enqueue(packet, delay, copy);
};

const openChannel = (run: Run, from: Machine, to: Machine, links: Links): Channel => {
  if (links === "reliable") return { link: new Link(from, to), point: null };

  const link = links === "ordered" ? new Link(from, to, "lossy") : null;
  const { budgets, menus } = faultsOf(run);
  if (from === to || !FAULTS_AT.message.some((fault) => budgets.covers(fault, from.name)))
    return { link, point: null };

  const allows = (value: string): boolean =>
    value === "drop"
      ? budgets.allows("drop", from.name)
      : link === null &&
        isDuplicate(value) &&
        isDelay(amountOfFault(value)) &&
        budgets.allows("duplicate", from.name);
  const groups = [["drop"], [LATENCY, ...menus.outages].map((delay) => `duplicate ${delay}`)];
  const menu = () => groups.filter(([first]) => allows(first!));

  const name = `${link === null ? "datagram" : "message"} ${from.name}>${to.name}`;
  return { link, point: run.choices.point(name, { kind: "io", menu, allows }) };
};
