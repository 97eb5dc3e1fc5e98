/** A synchronous module with state, which hosts would share. */
let holders = 0;

export const tryLock = (): boolean => holders++ === 0;
