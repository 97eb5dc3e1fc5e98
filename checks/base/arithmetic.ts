/**
 * Parses linear arithmetic as papers and programs write it: `> (n + t) / 2`, `min(n, 2t + 1)`,
 * `Math.floor(2 * n / 3) + 1`, `n > 3t, f = 0`. Users state quorum sizes and resilience conditions
 * in this syntax. The parser is recursive descent, and keeps values as fractions, so division is
 * exact.
 */
import { UsageError } from "./errors.ts";
import { type Linear, minus, plus, times, variablesOf } from "./linear.ts";
import { unknownName } from "./names.ts";
import { quotientOf, type Rounding, valueWithQuotients, type WithQuotients } from "./quotients.ts";
import { sanitize } from "./text.ts";

interface Fraction extends WithQuotients {
  readonly top: Linear;
  /** The denominator, which is positive. */
  readonly bottom: number;
}

/**
 * An integer formula: a fraction that is rounded up, or the minimum or maximum of such formulas.
 */
export type Quantity =
  | ({ readonly kind: "ceiling" } & Fraction)
  | { readonly kind: "min" | "max"; readonly of: readonly Quantity[] };

/** A comparison in normal form: `term = 0` if it is an equation, and otherwise `term >= 0`. */
export interface Comparison extends WithQuotients {
  readonly term: Linear;
  readonly isEquation: boolean;
}

/** Maps each name that a formula may use to the variable that the name stands for. */
export type VariableNames = ReadonlyMap<string, string>;

/** A part of a formula's text, from one offset up to another. */
export type TextSpan = readonly [start: number, end: number];

/**
 * Parses a threshold, such as the quorum size `> n / 2`. For an expression E, both `E` and `>= E`
 * mean the smallest integer that is at least E, and `> E` means the smallest integer above E.
 * @throws UsageError
 */
export const parseQuantity = (text: string, names: VariableNames): Quantity =>
  new Parser(text, names).whole((parser) => parser.quantity());

/** Parses comparisons that are joined by commas or `and`. @throws UsageError */
export const parseComparisons = (text: string, names: VariableNames): readonly Comparison[] =>
  new Parser(text, names).whole((parser) => parser.comparisons());

/**
 * Finds the divisions that a typed language would truncate: both operands are integers, and no
 * `floor` or `ceil` around them says how to round. Each span has the dividend and the divisor.
 * @throws UsageError
 */
export const integerDivisionsIn = (
  text: string,
  names: VariableNames,
  kind: "quantity" | "comparisons",
): readonly TextSpan[] => {
  const parser = new Parser(text, names);
  parser.whole(() => parser[kind]());
  return parser.integerDivisions;
};

export const valueOfQuantity = (quantity: Quantity, valueOf: (name: string) => number): number =>
  quantity.kind === "ceiling"
    ? Math.ceil(valueWithQuotients(quantity.top, quantity, valueOf) / quantity.bottom) + 0
    : Math[quantity.kind](...quantity.of.map((part) => valueOfQuantity(part, valueOf)));

export const isSatisfied = (comparison: Comparison, valueOf: (name: string) => number): boolean => {
  const value = valueWithQuotients(comparison.term, comparison, valueOf);
  return comparison.isEquation ? value === 0 : value >= 0;
};

const TOKEN = /\d+(?:\.\d+)?|(?:[Mm]ath\.)?[\p{L}_]\w*|[<>=]=|&&|\/\/|\S/gu;
const MAX_TOKENS = 200;
/** The largest number in a formula, chosen so that products of coefficients stay exact. */
const MAX_COEFFICIENT = 1e6;

const SPELLINGS: ReadonlyMap<string, string> = new Map(
  Object.entries({ "≥": ">=", "≤": "<=", "==": "=", "×": "*", "−": "-", "&&": ",", and: "," }),
);
const RELATIONS = [">", ">=", "<", "<=", "="];
const ROUNDINGS = ["floor", "ceil", "trunc"] as const;
/** The casts that surround a formula in Go or Python, as in `int(math.Ceil(float64(n) / 2))`. */
const INTEGER_CAST = /^u?int(?:32|64)?$/;
const FLOAT_CAST = /^float(?:32|64)?$/;

interface Token {
  readonly text: string;
  readonly span: TextSpan;
}

const tokensOf = (text: string): Token[] =>
  [...text.matchAll(TOKEN)].map(({ 0: written, index }) => {
    const plain = written.replace(/^math\.(.+)/i, (_, name: string) => name.toLowerCase());
    return { text: SPELLINGS.get(plain) ?? plain, span: [index, index + written.length] };
  });

interface Operand extends Required<Fraction> {
  /**
   * Whether a program would compute this operand in floating point, without truncating division.
   */
  readonly isFloat: boolean;
}

const integerOf = (top: Linear): Operand => ({ top, bottom: 1, quotients: [], isFloat: false });

const resultOf = (a: Operand, b: Operand, top: Linear): Operand => ({
  top,
  bottom: a.bottom * b.bottom,
  quotients: [...a.quotients, ...b.quotients],
  isFloat: a.isFloat || b.isFloat,
});

const sumOf = (a: Operand, b: Operand, sign: number): Operand =>
  resultOf(a, b, plus(times(b.bottom, a.top), times(sign * a.bottom, b.top)));

const round = (rounding: Rounding, { top, bottom, quotients }: Operand): Operand => {
  if (bottom === 1) return { ...integerOf(top), quotients };
  if (variablesOf(top).length === 0)
    return integerOf(plus(Math[rounding]((top[""] ?? 0) / bottom)));
  const quotient = quotientOf(rounding, top, bottom);
  return { ...integerOf(plus(quotient.name)), quotients: [...quotients, quotient] };
};

class Parser {
  readonly integerDivisions: TextSpan[] = [];
  readonly #text: string;
  readonly #names: VariableNames;
  readonly #tokens: readonly Token[];
  /** The index of the next token. */
  #position = 0;
  /** Whether the parser is inside a call of `floor`, `ceil` or `trunc`. */
  #isRounded = false;

  constructor(text: string, names: VariableNames) {
    this.#text = text;
    this.#names = names;
    this.#tokens = tokensOf(text);
    if (this.#tokens.length > MAX_TOKENS) throw new UsageError("the expression is too long");
  }

  whole<T>(parse: (parser: Parser) => T): T {
    const parsed = parse(this);
    return this.#next === "" ? parsed : this.#failExpecting("the end");
  }

  quantity(isStrict = false): Quantity {
    const isAbove = this.#take(">", ">=") === ">" || isStrict;
    const kind = this.#take("min", "max");
    if (kind === undefined) {
      const { top, bottom, quotients } = this.#sum();
      return { kind: "ceiling", top: plus(top, Number(isAbove)), bottom, quotients };
    }

    this.#require("(");
    const of = [this.quantity(isAbove)];
    while (this.#take(",")) of.push(this.quantity(isAbove));
    this.#require(")");
    return { kind, of };
  }

  comparisons(): readonly Comparison[] {
    const comparisons: Comparison[] = [];
    do {
      let left = this.#sum();
      let relation = this.#take(...RELATIONS) ?? this.#failExpecting("a comparison, as in n > 3t");
      for (; relation !== ""; relation = this.#take(...RELATIONS) ?? "") {
        const right = this.#sum();
        const { top, quotients } = sumOf(left, right, -1);
        const margin = times(relation.startsWith("<") ? -1 : 1, top);
        const term = minus(margin, Number(!relation.endsWith("=")));
        comparisons.push({ term, isEquation: relation === "=", quotients });
        left = right;
      }
    } while (this.#take(","));
    return comparisons;
  }

  #sum(): Operand {
    let total = this.#product();
    for (let sign = this.#take("+", "-"); sign; sign = this.#take("+", "-"))
      total = this.#checkMagnitude(sumOf(total, this.#product(), sign === "+" ? 1 : -1));
    return total;
  }

  #product(): Operand {
    const first = this.#position;
    let product = this.#factor();
    for (;;) {
      const isImplied = /^[\p{L}_(]/u.test(this.#next);
      const operator = this.#take("*", "/", "//") ?? (isImplied ? "*" : undefined);
      if (operator === undefined) return this.#checkMagnitude(product);

      const factor = this.#factor();
      product = this.#multiply(product, operator === "*" ? factor : this.#inverse(factor));
      if (operator === "//") product = round("floor", product);
      if (operator === "/" && !product.isFloat && !this.#isRounded)
        this.integerDivisions.push(this.#spanSince(first));
    }
  }

  #multiply(a: Operand, b: Operand): Operand {
    const [constant, other] = variablesOf(a.top).length === 0 ? [a, b] : [b, a];
    if (variablesOf(constant.top).length > 0) this.#refuse("a product of variables is not linear");
    return this.#checkMagnitude(resultOf(a, b, times(constant.top[""] ?? 0, other.top)));
  }

  #inverse(divisor: Operand): Operand {
    const { top, bottom } = divisor;
    const value = top[""] ?? 0;
    if (variablesOf(top).length > 0 || value <= 0) this.#refuse("divide by a positive number only");
    return { ...divisor, top: plus(bottom), bottom: value };
  }

  #factor(): Operand {
    if (this.#take("-")) return sumOf(integerOf({}), this.#factor(), -1);
    if (this.#next === "(") return this.#parenthesised(this.#isRounded);

    const token = this.#next;
    if (!/^[\p{L}_\d]/u.test(token)) this.#failExpecting("a number or a name");
    this.#position++;
    if (/^\d/.test(token)) {
      const [whole, digits = ""] = token.split(".");
      const top = plus(Number(whole + digits));
      return { top, bottom: 10 ** digits.length, quotients: [], isFloat: digits !== "" };
    }

    const name = this.#names.get(token) ?? this.#names.get(token.toLowerCase());
    return name === undefined ? this.#call(token) : integerOf(plus(name));
  }

  #call(name: string): Operand {
    const rounding = ROUNDINGS.find((known) => known === name.toLowerCase());
    if (rounding !== undefined) return round(rounding, this.#parenthesised(true));
    // A cast does not affect the divisions inside it: Go truncates `n / 2` in `float64(n / 2)`.
    if (INTEGER_CAST.test(name)) return round("trunc", this.#parenthesised(false));
    if (FLOAT_CAST.test(name)) return { ...this.#parenthesised(false), isFloat: true };
    if (name === "min" || name === "max") this.#refuse(`${name}(...) must be a whole threshold`);

    // Many papers write f for the number of faults that is called t here.
    const meant = name.toLowerCase() === "f" && this.#names.has("t") ? ["t"] : [];
    return this.#refuse(
      this.#next === "(" && meant.length === 0
        ? unknownName("function", name, ROUNDINGS)
        : unknownName("name", name, [...this.#names.keys()], { meant }),
    );
  }

  #parenthesised(isRounded: boolean): Operand {
    const wasRounded = this.#isRounded;
    this.#isRounded = isRounded;
    this.#require("(");
    const inner = this.#sum();
    this.#require(")");
    this.#isRounded = wasRounded;
    return inner;
  }

  #checkMagnitude(operand: Operand): Operand {
    const numbers = [operand.bottom, ...Object.values(operand.top)];
    if (numbers.some((number) => Math.abs(number) > MAX_COEFFICIENT))
      this.#refuse("a number is too large");
    return operand;
  }

  /** The text of the next token; empty at the end. */
  get #next(): string {
    return this.#tokens[this.#position]?.text ?? "";
  }

  /** The range of text from the token at index `first` through the last consumed token. */
  #spanSince(first: number): TextSpan {
    return [this.#tokens[first]!.span[0], this.#tokens[this.#position - 1]!.span[1]];
  }

  #take<T extends string>(...wanted: readonly T[]): T | undefined {
    const found = wanted.find((text) => text === this.#next);
    if (found !== undefined) this.#position++;
    return found;
  }

  #require(token: string): void {
    if (!this.#take(token)) this.#failExpecting(`"${token}"`);
  }

  #failExpecting(what: string): never {
    const actual = this.#next === "" ? "the end" : `"${this.#next}"`;
    return this.#refuse(`expected ${what}, actual ${actual}`);
  }

  #refuse(why: string): never {
    throw new UsageError(sanitize(`"${this.#text}": ${why}`));
  }
}
