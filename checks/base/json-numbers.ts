/** Replaces each number of a JSON text. Scans, as a pattern for strings overflows on long ones. */
export const mapNumbers = (json: string, replace: (number: string) => string): string => {
  let isInString = false;
  return json.replaceAll(/\\.|"|-?\d[\d.eE+-]*/g, (token) => {
    if (token === '"') isInString = !isInString;
    return isInString || token === '"' ? token : replace(token);
  });
};
