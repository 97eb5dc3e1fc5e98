/** Turns the exit status 0 into 1 if the process exits while some work is still pending. */

const pending = new Set<() => Error>();

const onExit = (status: number): void => {
  if (status !== 0) return;
  for (const error of pending) process.stderr.write(`${error().message}\n`);
  process.exitCode = 1;
};

/**
 * Makes the process print `error` and fail if it exits before the returned function is called. In a
 * browser it does nothing.
 */
export const failOnEarlyExit = (error: () => Error): (() => void) => {
  if (globalThis.process?.on === undefined) return () => {};

  if (pending.size === 0) process.on("exit", onExit);
  pending.add(error);
  return () => {
    pending.delete(error);
    if (pending.size === 0) process.off("exit", onExit);
  };
};
