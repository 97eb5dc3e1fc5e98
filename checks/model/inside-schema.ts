import { InvalidModel, OutsideSchema, type DefectLocation } from "../base/errors.ts";

/**
 * Runs an encoder. Turns `OutsideSchema` into an `InvalidModel` that names the rule and the field.
 */
export const insideSchema = <T>(field: string, place: DefectLocation, intern: () => T): T => {
  try {
    return intern();
  } catch (error) {
    if (!(error instanceof OutsideSchema)) throw error;
    const path = error.path === "" ? field : `${field}.${error.path}`;
    throw new InvalidModel(`${field} is outside its schema: ${error.message}`, {
      ...place,
      field: path,
    });
  }
};
