/** A module without state, whose instances have some. */
export class Mutex {
  #holders = 0;

  tryLock(): boolean {
    return this.#holders++ === 0;
  }
}
