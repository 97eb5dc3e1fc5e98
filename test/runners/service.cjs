// The code under test of `claims.cjs`.
/** @param {unknown[]} values */
exports.kindsOf = (...values) =>
  values.map((value) => [Error, Map, Promise, Array].find((kind) => value instanceof kind)?.name);
exports.fail = () => Promise.reject(new RangeError("of a module"));
exports.now = () => Date.now();
