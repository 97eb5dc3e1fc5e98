/**
 * Letters that take effect exactly once, through a transactional outbox and an inbox. Node 0 is the
 * broker, node 1 the consumer, and every other node a producer. A producer has one open transaction,
 * and takes the requests `write`, `commit` and `roll-back`; a restart rolls back.
 *
 * The broker is an outbox too: each hop repeats a letter until the next has stored it. The consumer
 * puts out each content as an `apply` event, all again after a restart, and so its log only grows.
 */
import { Natural, Positive, Schema as S, variant } from "../codec.ts";
import type { Event } from "../core.ts";
import { define } from "../define.ts";
import { NOTHING, type Step } from "../step.ts";
import { BROKER, Change, Inbox, Letter, Outbox } from "./message-table/tables.ts";
import {
  type Founded,
  type Site,
  type SiteBoot,
  siteCodecs,
  type SiteCore,
  siteCore,
} from "./site.ts";

export { Inbox, type Letter, Outbox } from "./message-table/tables.ts";

const CONSUMER = 1;

/** With the length of a letter, these bound a record and the messages of one relay. */
const DRAFTS_MAX = 128;
const BATCH = 128;

const Message = S.Union(
  variant("publish", { letter: Letter }),
  variant("stored", { id: Letter.fields.id }),
);

const Request = S.Union(
  variant("write", { letter: Letter }),
  /** Refused unless the transaction has this many letters, so that a restart cannot go unnoticed. */
  variant("commit", { letters: Natural }),
  variant("roll-back", {}),
);

export interface MessageTableTypes {
  readonly message: typeof Message.Type;
  /** One database transaction, so that a crash keeps all of it or none. */
  readonly record: readonly Change[];
  readonly request: typeof Request.Type;
  readonly result: "ok";
}

export interface MessageTableView {
  readonly role: "broker" | "consumer" | "producer";
  /** The ids in the outbox or the inbox. */
  readonly ids: readonly string[];
  /** The number of letters in a producer's open transaction. */
  readonly drafts: number;
}

const Options = S.Struct({
  /** The milliseconds between two runs of the relay. */
  relay: Positive,
  /** The rows of an outbox above which it takes no more letters. */
  rowsMax: Positive,
});
export type Options = typeof Options.Type;

type Boot = SiteBoot<MessageTableTypes>;
type TableSite = Site<MessageTableTypes, MessageTableView>;

const atomically = ({ records }: Step<never, Change>) => ({
  records: records.length > 0 ? [records] : [],
});

const stored = (to: number, { id }: Letter) => [{ to: [to], kind: "stored" as const, id }];

const insert = (letter: Letter): readonly Change[] => [{ kind: "insert", letter }];

/** What the broker and a producer share: they relay their outbox to the node `next`. */
const relaying = (outbox: Outbox, role: "broker" | "producer", next: number, { relay }: Options) =>
  ({
    timers: {
      relay: { period: relay, runs: () => outbox.size > 0, fire: () => outbox.relay(BATCH, next) },
    },
    receive: (from, message) =>
      from === next && message.kind === "stored" ? atomically(outbox.stored(message.id)) : NOTHING,
    result: () => "ok",
    checkpoint: () => outbox.waiting.map(insert),
    view: () => ({ role, ids: outbox.waiting.map(({ id }) => id), drafts: outbox.drafts }),
  }) satisfies Partial<TableSite>;

const producer = ({ records }: Boot, options: Options): TableSite => {
  const outbox = Outbox.recover(records.flat());
  const write = ({ letter }: { readonly letter: Letter }) => {
    if (outbox.drafts === DRAFTS_MAX) return "too-large";
    if (outbox.size >= options.rowsMax) return "busy";
    outbox.write(letter);
    return NOTHING;
  };
  const rollBack = () => {
    outbox.rollBack();
    return NOTHING;
  };
  return {
    ...relaying(outbox, "producer", BROKER, options),
    requests: {
      write,
      commit: ({ letters }) =>
        letters === outbox.drafts ? atomically(outbox.commit()) : "other-letters",
      "roll-back": rollBack,
    },
  };
};

const broker = ({ records }: Boot, options: Options): TableSite => {
  const outbox = Outbox.recover(records.flat());
  const site = relaying(outbox, "broker", CONSUMER, options);
  return {
    ...site,
    requests: {},
    receive: (from, message) => {
      if (message.kind !== "publish") return site.receive(from, message);
      if (outbox.size >= options.rowsMax) return NOTHING;
      outbox.write(message.letter);
      return { ...atomically(outbox.commit()), messages: stored(from, message.letter) };
    },
  };
};

const consumer = ({ records }: Boot): TableSite => {
  const letters = records
    .flat()
    .flatMap((change) => (change.kind === "insert" ? [change.letter] : []));
  const inbox = new Inbox(letters.map(({ id }) => id));
  let index = 0;
  const apply = ({ content }: Letter): Event<never> => ({
    kind: "apply",
    index: ++index,
    commands: [content],
  });
  return {
    started: { events: letters.map(apply) },
    requests: {},
    timers: {},
    receive: (from, message) => {
      if (from !== BROKER || message.kind !== "publish") return NOTHING;
      const fresh = inbox.receive(message.letter).records;
      return {
        records: fresh.map(insert),
        messages: stored(from, message.letter),
        events: fresh.map(apply),
      };
    },
    result: () => null,
    view: () => ({ role: "consumer", ids: inbox.seen, drafts: 0 }),
  };
};

const codecs = siteCodecs<MessageTableTypes>({
  message: Message,
  record: S.Array(Change),
  request: Request,
});

export default define<
  Options,
  Founded<MessageTableTypes>,
  SiteCore<MessageTableTypes, MessageTableView>
>({
  name: "message-table",
  links: "lossy",
  codecs,
  options: Options,
  defaults: { relay: 50, rowsMax: 1_024 },
  core: (boot, options) =>
    siteCore(boot, (site: SiteBoot<MessageTableTypes>) =>
      ([broker, consumer][site.group.self] ?? producer)(site, options),
    ),
});
