/** Detects asynchronous functions, which models may not have. */

/** Whether a value is a promise. Its rejection is silenced, since nobody awaits it. */
export const isPromise = (answer: unknown): answer is Promise<unknown> => {
  if (!(answer instanceof Promise)) return false;
  answer.catch(() => undefined);
  return true;
};
