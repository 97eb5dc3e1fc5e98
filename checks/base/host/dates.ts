/** Returns a date in milliseconds since 1970, or NaN. A date without a zone is in the machine's. */
export const parseDate = (text: string): number => Date.parse(text);

export const isDate = (value: unknown): value is Date => value instanceof Date;
