/**
 * At the end of a run, removes what its hosts registered globally with Node: async hooks and
 * subscribers of `node:diagnostics_channel`. They would otherwise be called in all later runs, and
 * keep the modules of their own run in memory.
 */
import { type AsyncHook, type AsyncLocalStorage, createHook } from "node:async_hooks";
import { type Channel, channel, type ChannelListener } from "node:diagnostics_channel";
import type { Patches } from "../kernel/patch.ts";

type Storage = AsyncLocalStorage<unknown>;

export const patchSubscriptions = (patches: Patches): void => {
  patchAsyncHooks(patches);
  patchChannels(patches);
};

const patchAsyncHooks = (patches: Patches): void => {
  const hooks: object = Object.getPrototypeOf(createHook({}));
  patches.wrap(hooks, "enable", function (this: AsyncHook, { run }, enable) {
    run.onEnd.push(() => this.disable());
    return enable();
  });
};

const patchChannels = (patches: Patches): void => {
  const active = activeChannelPrototype();

  patches.wrap(
    active,
    "subscribe",
    function (this: Channel, { run }, subscribe, listener: ChannelListener) {
      run.onEnd.push(() => this.unsubscribe(listener));
      return subscribe(listener);
    },
  );
  patches.wrap(
    active,
    "bindStore",
    function (this: Channel, { run }, bind, store: Storage, transform: unknown) {
      run.onEnd.push(() => this.unbindStore(store));
      return bind(store, transform);
    },
  );
};

const ignore = (): void => {};

/**
 * Obtains the prototype of Node's unexported class `ActiveChannel`. Node switches a diagnostics
 * channel to that prototype just before it adds the first subscriber.
 */
const activeChannelPrototype = (): object => {
  const sample = channel(Symbol("sample"));

  sample.subscribe(ignore);
  const prototype: object = Object.getPrototypeOf(sample);
  sample.unsubscribe(ignore);
  return prototype;
};
