/** Thrown when a simulated cluster violates a safety invariant of its protocol. */
export class InvariantViolation extends Error {
  override name = "InvariantViolation";
}
