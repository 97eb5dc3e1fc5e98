/**
 * Upper bounds on fields, in two forms that must agree: as a state constraint for a trial search,
 * and as the source text of that constraint, for the user to paste.
 */
import type { Within } from "../../../../models/language/protocol.ts";
import { isRecord } from "../../../base/values.ts";
import type { ObserveFunction } from "../../../model/observed.ts";
import type { ValueQuantity, Segment } from "./quantities.ts";

export interface FieldBound extends Pick<ValueQuantity, "path" | "reading" | "isOptional"> {
  /** The role that has the field, or `history`. */
  readonly owner: string;
  readonly most: number;
}

/** Returns a constraint that holds if all bounds hold, and the scenario's `own` constraint too. */
export const constraintOf = (bounds: readonly FieldBound[], own: Within | undefined): Within => {
  const ownObservation = own?.observation ?? {};
  const owners = new Set([...bounds.map(({ owner }) => owner), ...Object.keys(ownObservation)]);
  const observerOf =
    (owner: string): ObserveFunction =>
    (state, context) => ({
      fits: bounds.every((bound) => bound.owner !== owner || fits(state, bound.path, bound)),
      seen: (ownObservation[owner] as ObserveFunction | undefined)?.(state, context) ?? null,
    });

  const holds = (observed: object): boolean => {
    const read = (owner: string, field: string): unknown => {
      const values: unknown = Reflect.get(observed, owner);
      return Array.isArray(values)
        ? values.map((value) => fieldOf(value, field))
        : fieldOf(values, field);
    };
    const seen = Object.keys(ownObservation).map((owner) => [owner, read(owner, "seen")]);
    const isInside = [...owners].flatMap((owner) => read(owner, "fits")).every(Boolean);
    return isInside && (own === undefined || own.holds(Object.fromEntries(seen)));
  };
  return {
    observation: Object.fromEntries([...owners].map((owner) => [owner, observerOf(owner)])),
    holds,
  };
};

const fieldOf = (value: unknown, field: string): unknown =>
  typeof value === "object" && value !== null ? Reflect.get(value, field) : undefined;

const membersOf = (value: unknown): readonly unknown[] => {
  if (value instanceof Set || value instanceof Map) return [...value.values()];
  return Array.isArray(value) || isRecord(value) ? Object.values(value) : [];
};

const fits = (value: unknown, path: readonly Segment[], bound: FieldBound): boolean => {
  const [segment, ...rest] = path;
  if (segment === undefined) return amountOf(value, bound) <= bound.most;
  return "field" in segment
    ? fits(fieldOf(value, segment.field), rest, bound)
    : membersOf(value).every((member) => fits(member, rest, bound));
};

const amountOf = (value: unknown, { reading }: FieldBound): number => {
  if (typeof value === "number") return reading === "negated" ? -value : value;
  return typeof value === "string" ? value.length : membersOf(value).length;
};

/** Returns the source text of a constraint that holds if all bounds hold. */
export const constraintSource = (bounds: readonly FieldBound[]): string => {
  const byOwner = [...Map.groupBy(bounds, ({ owner }) => owner)];
  const observers = byOwner.map(([owner, owned]) => {
    const conditions = owned.map((bound) => conditionSource("state", bound.path, bound));
    return `${keySource(owner)}: (state) => ${conditions.join(" && ")}`;
  });
  const tests = byOwner.map(
    ([owner]) => `seen${accessSource(owner, false)}${owner === "history" ? "" : ".every(Boolean)"}`,
  );
  return `within(observe({ ${observers.join(", ")} }), (seen) => ${tests.join(" && ")})`;
};

const isIdentifier = (name: string): boolean => /^[A-Za-z_$][\w$]*$/.test(name);

/** Writes the name of a field as the key of an object literal. */
export const keySource = (name: string): string =>
  isIdentifier(name) ? name : JSON.stringify(name);

const accessSource = (field: string, isOptional: boolean): string => {
  if (isIdentifier(field)) return `${isOptional ? "?." : "."}${field}`;
  return `${isOptional ? "?." : ""}[${/^\d+$/.test(field) ? field : JSON.stringify(field)}]`;
};

const conditionSource = (value: string, path: readonly Segment[], bound: FieldBound): string => {
  const [segment, ...rest] = path;
  const mayBeAbsent = (segment ?? bound).isOptional || value.includes("?.");
  const or = (text: string, fallback: string) => (mayBeAbsent ? `(${text} ?? ${fallback})` : text);
  const field = (name: string): string => value + accessSource(name, (segment ?? bound).isOptional);

  if (segment === undefined) {
    const { reading, most } = bound;
    if (reading === "value") return `${or(value, "0")} <= ${most}`;
    if (reading === "negated") return `${or(value, "0")} >= ${-most}`;
    if (reading === "keys") return `Object.keys(${or(value, "{}")}).length <= ${most}`;
    return `${or(field(reading), "0")} <= ${most}`;
  }
  if ("field" in segment) return conditionSource(field(segment.field), rest, bound);

  const members = {
    list: or(value, "[]"),
    set: `[...${or(value, "[]")}]`,
    map: `[...${or(`${field("values")}()`, "[]")}]`,
    record: `Object.values(${or(value, "{}")})`,
  }[segment.each];
  return `${members}.every((item) => ${conditionSource("item", rest, bound)})`;
};
