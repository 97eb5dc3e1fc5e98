/**
 * A model's threshold formulas, such as the quorum size `n/2 + 1`, use exact division and are
 * rounded up. An implementation in Go or Rust would use integer division. This file warns if the
 * two values differ, since the check then says nothing about that implementation.
 */
import type { Model } from "../../../models/language/protocol.ts";
import { parseQuantity, valueOfQuantity } from "../../base/arithmetic.ts";
import { integerFormsOf } from "../../base/integer-division.ts";
import type { Fields } from "../../base/values.ts";
import { type ModelWarning, modelWarning } from "../../results/warnings.ts";
import { formulaTextsOf, sizeNamesOf, sizeReaderOf } from "./thresholds.ts";

/**
 * Returns a warning for each threshold formula whose value would differ under integer division.
 * @param given the parameters that were set explicitly. Their formulas are unused, and are skipped.
 */
export const roundingWarningsOf = (
  model: Model,
  given: Fields,
  parameters: Fields,
): readonly ModelWarning[] =>
  Object.entries(formulaTextsOf(model)).flatMap(([name, text]) => {
    const names = sizeNamesOf(model);
    const forms = given[name] === undefined ? integerFormsOf(text, names, "quantity") : null;
    if (forms === null) return [];

    const readSize = sizeReaderOf(model);
    const valueOf = (formula: string): number =>
      valueOfQuantity(parseQuantity(formula, names), (variable) => readSize(parameters, variable));
    const exact = valueOf(text);
    const integer = valueOf(forms.trunc);
    if (exact === integer) return [];

    const form = valueOf(forms.floor) === integer ? forms.floor : forms.trunc;
    return [modelWarning("rounding", name, text, exact, integer, form)];
  });
