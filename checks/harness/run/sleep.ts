/** Waits, or resolves early on an abort. Always yields to the event loop, so that timers fire. */
export const sleep = (ms: number, signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => {
    if (!(ms >= 1) || signal.aborted) return void setImmediate(resolve);
    const wake = (): void => {
      clearTimeout(timer);
      signal.removeEventListener("abort", wake);
      resolve();
    };
    const timer = setTimeout(wake, ms);
    signal.addEventListener("abort", wake);
  });
