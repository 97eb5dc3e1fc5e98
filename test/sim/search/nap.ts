/** A module that a host may load itself, or share with the test. */
export const nap = (): Promise<void> => new Promise((resolve) => void setTimeout(resolve, 5));

let holders = 0;
export const tryLock = (): boolean => holders++ === 0;
