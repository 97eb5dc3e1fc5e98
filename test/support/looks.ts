/** Runs checks that look for liveness violations even in tiny searches. */
import { lookoutTuning } from "../../checks/analyses/check/lookout.ts";

/** @param share a look covers one in so many expanded states. */
export const withEagerLooks = async <T>(share: number, work: () => Promise<T>): Promise<T> => {
  const before = { ...lookoutTuning };
  Object.assign(lookoutTuning, { states: 1, least: 1, share });
  try {
    return await work();
  } finally {
    Object.assign(lookoutTuning, before);
  }
};
