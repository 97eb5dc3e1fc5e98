/**
 * Thrown when a history turns out to break an assumption under which it was read so far, such as
 * that it is sorted. Whoever throws it has corrected the assumption for the next pass.
 */
export class Reread extends Error {}
