/** Single messages between machines, which unlike TCP's data may be lost, repeated or reordered. */
import { getOrCreate } from "../../base/collections.ts";
import { faultsOf } from "./faults.ts";
import type { Machine } from "./interfaces.ts";
import { Link, type Packet } from "./link.ts";

const createLinks = () => new Map<string, Link>();

/** Sends a packet. Its `deliver` is called once for each copy that arrives. */
export const sendMessage = (
  from: Machine,
  to: Machine,
  packet: Packet,
  links: "unreliable" | "ordered" | "reliable",
): void => {
  const create = () => new Link(from, to);
  const link =
    links === "unreliable"
      ? create()
      : getOrCreate(from.run.extension(createLinks), `${from.id}>${to.id}`, create);
  const [fault, delay] =
    from === to || links === "reliable" ? [] : faultsOf(from.run).chooseMessageFault(from);

  if (fault !== "drop") link.send(packet);
  if (fault === "duplicate" && links === "unreliable")
    from.run.scheduleInternal(Number(delay), () => link.send(packet));
};
