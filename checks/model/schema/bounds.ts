/** The bounds that `int` and `list` declare, which may name parameters. */
import { UsageError } from "../../base/errors.ts";
import { unknownName } from "../../base/names.ts";

/** A range bound: a number, a parameter's name, or a parameter plus or minus a number. */
type Bound = number | string;
export interface DeclaredBounds {
  readonly min: Bound;
  readonly max: Bound;
}

export interface ResolvedBounds {
  readonly min: number;
  readonly max: number;
}

/** Reads the annotation `BoundsId` of a schema; null if it has none. */
export const declaredBounds = (found: unknown): DeclaredBounds | null => {
  if (typeof found !== "object" || found === null || !("min" in found && "max" in found))
    return null;
  return isBound(found.min) && isBound(found.max) ? { min: found.min, max: found.max } : null;
};

const isBound = (value: unknown): value is Bound =>
  typeof value === "number" || typeof value === "string";

/**
 * Resolves bounds that refer to parameters to numbers.
 * @throws UsageError for an unknown parameter, or a value that is not an integer.
 */
export const resolveBounds = (
  bounds: DeclaredBounds,
  parameters: object,
  path: string,
): ResolvedBounds => ({
  min: resolveBound(bounds.min, parameters, path),
  max: resolveBound(bounds.max, parameters, path),
});

const NAME_WITH_OFFSET = /^(.*\S)\s*([+-])\s*(\d+)$/;

const resolveBound = (bound: Bound, parameters: object, path: string): number => {
  const sum = Object.hasOwn(parameters, bound) ? null : NAME_WITH_OFFSET.exec(String(bound));
  if (sum === null) return resolveOperand(bound, parameters, path);

  const [, name = "", sign, number] = sum;
  return resolveBound(name, parameters, path) + (sign === "-" ? -1 : 1) * Number(number);
};

const resolveOperand = (bound: Bound, parameters: object, path: string): number => {
  const where = path === "" ? "" : `${path}: `;
  const known = new Map<string, unknown>(Object.entries(parameters));
  const value: unknown = typeof bound === "number" ? bound : known.get(bound);
  if (value === undefined)
    throw new UsageError(`${where}${unknownName("parameter", String(bound), [...known.keys()])}`);

  if (value === Infinity) return Number.MAX_SAFE_INTEGER;
  if (value === -Infinity) return Number.MIN_SAFE_INTEGER;
  if (typeof value === "number" && Number.isSafeInteger(value)) return value;

  const what = typeof bound === "number" ? "a bound" : `the parameter ${bound}, a bound here,`;
  throw new UsageError(`${where}${what} is not a whole number but ${JSON.stringify(value)}`);
};

/** The bounds of an unbounded integer: the range of safe integers. */
export const UNBOUNDED_RANGE: ResolvedBounds = {
  min: Number.MIN_SAFE_INTEGER,
  max: Number.MAX_SAFE_INTEGER,
};
