/** Validates that a model's schemas were made by our `Schema`. */
import {
  isOptionalField,
  isSchema,
  resemblesSchema,
  SCHEMA_IMPORT,
} from "../../../models/language/schema-tree.ts";
import { refuserIn } from "./assertions.ts";
import { enforceConstraint, placeOfPart, type Validator } from "./validators.ts";

/** @throws UsageError if the value is not a schema, or is from another library. */
export const schema: Validator = (value, context, part) => {
  if (isSchema(value)) return;

  enforceConstraint(["a schema", resemblesSchema], value, context, part);
  refuserIn(placeOfPart(context, part))(
    isOptionalField(value)
      ? "only a field of S.Struct can be optional; use S.NullOr(...)"
      : `a schema of another library; ${SCHEMA_IMPORT}`,
  );
};
