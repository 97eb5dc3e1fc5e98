/** How a job names its model, and how a worker loads it. */
import type { Model } from "../../../models/language/protocol.ts";
import { modelDigest } from "../../analyses/check/identity.ts";
import { startWatchdog } from "../../base/host/watchdog/stuck-calls.ts";
import { type Loaded, loadModel } from "../../io/loaders/load-model.ts";
import { nameOfModule, type PortableJob } from "../job.ts";
import { quietly } from "../worker-process.ts";

type Reference = Pick<PortableJob, "model" | "digest">;

/** A model has many jobs, and its digest takes milliseconds. */
const digests = new WeakMap<Model, string>();

export const referenceTo = ({ model, module }: Loaded): Reference => {
  if (!digests.has(model)) digests.set(model, modelDigest(model));
  return {
    model: module === null ? model.name : nameOfModule(module),
    digest: digests.get(model)!,
  };
};

/** Null if the name now gives another model. */
export const loadReferenced = async ({ model: name, digest }: Reference): Promise<Model | null> => {
  startWatchdog();
  const { model } = await quietly(() => loadModel(name));
  return modelDigest(model) === digest ? model : null;
};
