/** Validates the messages of a step, as `envelopesOf` does, and emits an atom for each envelope. */
import { orNull } from "../../../base/values.ts";
import type { Node } from "../../../model/instance.ts";
import { structFields } from "../../../model/schema/shape.ts";
import { guardedField } from "../guarded/access.ts";
import type { Bdd } from "../guarded/bdd.ts";
import { expand } from "../guarded/equality.ts";
import type { GuardedRun } from "../guarded/run.ts";
import {
  type GuardedCase,
  guardedCases,
  type Definite,
  type Guarded,
  GuardedList,
  GuardedRecord,
} from "../guarded/values.ts";
import { headKeyOf, type MessageLayout } from "./event-layout.ts";
import { forEachCase, whereFits } from "./fits.ts";
import { followSignatures, type SigningSetting } from "./signing.ts";

/** The groups of nodes to which some step sends one envelope at once. Each group has its own atom. */
export class Audiences {
  readonly #known = new Map<string, Map<string, readonly number[]>>();

  /** Returns the name of the atom. */
  add(sender: number, message: MessageLayout, head: string, receivers: readonly number[]): string {
    const name = `sends ${message.type.name} ${head} to ${receivers.join()}`;
    this.#known
      .getOrInsertComputed(`${sender} ${message.type.name} ${head}`, () => new Map())
      .set(name, receivers);
    return name;
  }

  /** Lists the names of the atoms for an envelope, each with its receivers. */
  of(
    sender: number,
    message: MessageLayout,
    head: string,
  ): readonly (readonly [string, readonly number[]])[] {
    return [...(this.#known.get(`${sender} ${message.type.name} ${head}`) ?? [])];
  }
}

export interface SendSetting extends SigningSetting {
  readonly audiences: Audiences;
  /** Returns how the nodes of a role receive a message; undefined if they do not. */
  readonly messageAt: (role: string, tag: Definite) => MessageLayout | undefined;
}

export const followSends = (setting: SendSetting, sends: Guarded, guard: Bdd): void => {
  const { run } = setting;
  forEachCase(run, sends, guard, (list, outer) => {
    for (const [has, { value }] of (list as GuardedList).entries)
      forEachCase(run, value, run.bdd.and(outer, has), (send, is) => {
        if (!run.bdd.intersects(is, setting.possible)) return;
        if (!(send instanceof GuardedRecord))
          return void run.fail("send a value that is no message", is);
        const payload = guardedField(run, send, "payload");
        forEachCase(run, guardedField(run, send, "tag"), is, (tag, isTag) =>
          forEachCase(run, guardedField(run, send, "to"), isTag, (to, isTo) => {
            if (!(to instanceof GuardedList && to.kind === "array"))
              return void run.fail("send to no list of nodes", isTo);
            for (const [isSent, ids] of receiversIn(run, to))
              followSend(setting, tag, payload, ids, run.bdd.and(isTo, isSent));
          }),
        );
      });
  });
};

/** Groups the receivers of a message by the inputs for which they get it. */
const receiversIn = (
  { bdd }: GuardedRun,
  { entries }: GuardedList,
): readonly GuardedCase<readonly Definite[]>[] => {
  const receivers = entries.flatMap(([has, { value }]) =>
    guardedCases(value).map(([is, id]): GuardedCase => [bdd.and(has, is), id]),
  );
  return Array.from(
    Map.groupBy(receivers, ([guard]) => guard),
    ([guard, cases]) => [guard, cases.map(([, id]) => id)],
  );
};

const followSend = (
  setting: SendSetting,
  tag: Definite,
  payload: Guarded,
  ids: readonly Definite[],
  guard: Bdd,
): void => {
  const { run, instance, node } = setting;
  const { bdd } = run;
  if (!bdd.intersects(guard, setting.possible)) return;
  const receivers = ids.map(
    (id): Node | undefined => instance.nodes[instance.indexOf.get(id as string) ?? -1],
  );
  const isDeclared = instance.nodes.some(({ role }) => setting.messageAt(role, tag) !== undefined);

  for (const [role, group] of Map.groupBy(receivers, (receiver) => receiver?.role)) {
    const message = role === undefined ? undefined : setting.messageAt(role, tag);
    if (message === undefined) {
      const isDropped = role !== undefined && isDeclared && instance.traitors > 0;
      if (!isDropped) run.fail("send a message to a node that does not receive it", guard);
      continue;
    }

    const { shape } = message.type;
    run.fail(
      `send ${message.type.tag} outside its schema`,
      bdd.unless(guard, whereFits(setting, shape, payload)),
    );
    followSignatures(setting, shape, payload, guard);
    if (!message.needsSender()) continue;

    const indices = [...new Set(group.map((receiver) => receiver!.index))].toSorted(
      (a, b) => a - b,
    );
    forEachCase(run, payload, guard, (record, is) => {
      if (!(record instanceof GuardedRecord)) return;
      const fields = structFields(message.head.shape).map(({ name }) => [
        name,
        record.fieldOf(name),
      ]);
      const heads = expand(run, new GuardedRecord(Object.fromEntries(fields) as object));
      setting.emit(
        heads.flatMap(([has, head]): GuardedCase<readonly string[]>[] => {
          const key = bdd.intersects(bdd.and(is, has), setting.possible)
            ? orNull(() => headKeyOf(message, head as object))
            : null;
          return key === null
            ? []
            : [[bdd.and(is, has), [setting.audiences.add(node.index, message, key, indices)]]];
        }),
      );
    });
  }
};
