/** A module that a host may load itself, or share with the test. */
export const nap = (): Promise<void> => new Promise((resolve) => void setTimeout(resolve, 5));
