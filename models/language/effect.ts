/**
 * The parts of `effect` that schemas are built on. The build bundles them, so users install no
 * `effect`. Import this file as `#strategos/effect`: the package also ships the language's source,
 * and when the module loader evaluates that, it supplies the bundled copy under this name.
 */
export { succeed } from "@effect/schema/Effect";
export type { Result } from "@effect/schema/Result";
export {
  Array,
  BigInt,
  Boolean,
  type Codec,
  declare,
  decodeTo,
  Finite,
  Int,
  isGreaterThanOrEqualTo,
  Literal,
  make,
  makeFilter,
  Never,
  NonEmptyArray,
  Null,
  Number,
  optional,
  optionalKey,
  ReadonlyMap,
  ReadonlySet,
  Record,
  String,
  Struct,
  StructWithRest,
  suspend,
  toType,
  Tuple,
  Uint8Array,
  Uint8ArrayFromBase64,
  Union,
  Unknown,
  withDecodingDefaultTypeKey,
} from "@effect/schema/Schema";
export type { Arrays, AST, Declaration, Filter, Objects } from "@effect/schema/SchemaAST";
export {
  defaultCheckHook,
  defaultLeafHook,
  type Issue,
  makeFormatterStandardSchemaV1,
} from "@effect/schema/SchemaIssue";
export { decodeUnknownResult, encodeUnknownResult, is } from "@effect/schema/SchemaParser";
export { transform } from "@effect/schema/SchemaTransformation";
