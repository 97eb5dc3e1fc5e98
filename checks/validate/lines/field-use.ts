/**
 * Records which fields of the logged steps ever have a value. A field that is undefined is not
 * compared, so one that is undefined in every line, as after a typo in a mapping, checks nothing.
 */
import { isPlainObject } from "../../model/schema/shape.ts";

/** An object with more names than this is a map, and further names are not recorded. */
const MAX_NAMES = 64;
/** A log may nest its values deeply enough to overflow the stack. */
const MAX_DEPTH = 6;

export class FieldUse {
  #isGiven = false;
  readonly #fields = new Map<string, FieldUse>();

  /** Records a value of the field `name`, and returns the record of that field's own fields. */
  see(name: string, value: unknown): FieldUse {
    let field = this.#fields.get(name);
    if (field === undefined) this.#fields.set(name, (field = new FieldUse()));
    field.#isGiven ||= value !== undefined;
    return field;
  }

  /** Records the fields of an object, and of those inside it. The items of a list share one record. */
  seeInside(value: unknown, depth = 0): void {
    if (typeof value !== "object" || depth > MAX_DEPTH) return;
    if (Array.isArray(value)) for (const item of value) this.seeInside(item, depth + 1);
    else if (isPlainObject(value))
      for (const name in value)
        if (this.#fields.size < MAX_NAMES || this.#fields.has(name))
          this.see(name, value[name]).seeInside(value[name], depth + 1);
  }

  /** The names of the fields that have had a value. */
  get given(): readonly string[] {
    return [...this.#fields].flatMap(([name, field]) => (field.#isGiven ? [name] : []));
  }

  /** The path of each field, such as `vote.term`, and whether it has had a value. */
  get paths(): readonly (readonly [path: string, isGiven: boolean])[] {
    return [...this.#fields].flatMap(([name, field]) => [
      [name, field.#isGiven] as const,
      ...field.paths.map(([path, isGiven]) => [`${name}.${path}`, isGiven] as const),
    ]);
  }
}
