/** Detects asynchronous functions, which are not allowed in models. */

/** Whether a value is a Promise. Suppresses its rejection, since it is never awaited. */
export const isPromise = (value: unknown): value is Promise<unknown> => {
  if (!(value instanceof Promise)) return false;
  value.catch(() => undefined);
  return true;
};
