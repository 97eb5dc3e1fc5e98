/** Detects asynchronous functions, which are not allowed in models. */

/** Whether a value is a Promise. Suppresses its rejection, since it is never awaited. */
export const isPromise = (answer: unknown): answer is Promise<unknown> => {
  if (!(answer instanceof Promise)) return false;
  answer.catch(() => undefined);
  return true;
};
