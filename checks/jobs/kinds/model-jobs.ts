/** How a job names its model, and how a worker loads it. */
import type { Model } from "../../../models/language/protocol.ts";
import { modelDigest } from "../../analyses/check/identity.ts";
import { cached } from "../../base/collections.ts";
import { startWatchdog } from "../../base/host/watchdog/stuck-calls.ts";
import { type Loaded, loadModel } from "../../io/loaders/load-model.ts";
import { nameOfModule, type PortableJob, type RunJob } from "../job.ts";
import { quietly } from "../worker-process.ts";

type Reference = Pick<PortableJob, "model" | "digest">;

/** A model has many jobs, and its digest takes milliseconds. */
const digestOfModel = cached(modelDigest);

export const referenceTo = ({ model, module }: Loaded): Reference => ({
  model: module === null ? model.name : nameOfModule(module),
  digest: digestOfModel(model),
});

/** The `load` of a kind of job on a model. It gives null if the name now stands for another model. */
export const loadingModel =
  <Job extends PortableJob, Value>(runOn: (model: Model) => RunJob<Job, Value>) =>
  async ({ model: name, digest }: Job): Promise<RunJob<Job, Value> | null> => {
    startWatchdog();
    const { model } = await quietly(() => loadModel(name));
    return modelDigest(model) === digest ? runOn(model) : null;
  };
