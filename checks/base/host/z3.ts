/** Loads `z3-solver`, Z3's own WebAssembly build, which is an optional peer dependency. */
import { createRequire } from "node:module";
import { join } from "node:path";
import type * as Package from "z3-solver";
import { orNull } from "../values.ts";

type Z3Answer =
  | { readonly answer: "sat"; readonly values: ReadonlyMap<string, string> }
  | { readonly answer: "unsat" }
  | { readonly answer: "unknown"; readonly reason: string };

export interface Z3 {
  /**
   * Decides whether assertions in SMT-LIB syntax are satisfiable.
   * @param isOver is polled; the solver is interrupted once it returns true.
   * @param effort Z3's resource limit, `rlimit`.
   */
  readonly check: (assertions: string, isOver: () => boolean, effort: number) => Promise<Z3Answer>;
}

const PACKAGE = "z3-solver";
const POLL_MS = 20;

/**
 * Returns a `require` that can resolve `z3-solver`: relative to Strategos itself, or else to the
 * user's project, since `npx` may install Strategos outside the project.
 */
const requireOfZ3 = () =>
  [import.meta.url, join(process.cwd(), "package.json")]
    .map((from) => createRequire(from))
    .find((require) => orNull(() => require.resolve(PACKAGE)) !== null);

let loaded: Promise<Z3> | undefined;

/** Returns the process's one solver; null if the package is not installed. */
export const loadZ3 = (): Promise<Z3> | null => {
  const require = requireOfZ3();
  if (require === undefined) return null;

  // By default Z3 takes the path of the main script as its name, and aborts unless that is Latin-1.
  loaded ??= (require(PACKAGE) as typeof Package)
    .init({ thisProgram: "z3" })
    .then(({ Z3: api }) => {
      // Select Z3's older, simplex-based arithmetic solver. It is several times faster on the
      // prover's queries, which count nodes and votes.
      api.global_param_set("smt.arith.solver", "2");
      // Queries are chained, because the package can run only one at a time.
      let last: Promise<unknown> = Promise.resolve();
      return {
        check: (...query) => {
          const answer = last.then(() => checkWith(api, ...query));
          last = answer.catch(() => {});
          return answer;
        },
      };
    });
  return loaded;
};

const checkWith = async (
  api: Package.Z3Core,
  assertions: string,
  isOver: () => boolean,
  effort: number,
): Promise<Z3Answer> => {
  if (isOver()) return { answer: "unknown", reason: "canceled" };

  const config = api.mk_config();
  api.set_param_value(config, "rlimit", String(effort));
  const context = api.mk_context(config);
  api.del_config(config);

  const poll = setInterval(() => isOver() && api.interrupt(context), POLL_MS);
  try {
    const solver = api.mk_simple_solver(context);
    api.solver_inc_ref(context, solver);
    api.solver_from_string(context, solver, assertions);
    const code: number = api.get_error_code(context);
    if (code !== 0) throw new Error(`Z3 rejects a query: ${api.get_error_msg(context, code)}`);

    const answer = await solve(api, context, solver);
    api.solver_dec_ref(context, solver);
    return answer;
  } finally {
    clearInterval(poll);
    api.del_context(context);
  }
};

const solve = async (
  api: Package.Z3Core,
  context: Package.Z3_context,
  solver: Package.Z3_solver,
): Promise<Z3Answer> => {
  const sign: number = await api.solver_check(context, solver);
  if (sign === 0)
    return { answer: "unknown", reason: api.solver_get_reason_unknown(context, solver) };
  if (sign < 0) return { answer: "unsat" };
  return { answer: "sat", values: valuesIn(api, context, api.solver_get_model(context, solver)) };
};

/** Reads a satisfying assignment by variable. Z3's own printer takes longer than most queries. */
const valuesIn = (api: Package.Z3Core, context: Package.Z3_context, model: Package.Z3_model) => {
  api.model_inc_ref(context, model);
  const entries = Array.from({ length: api.model_get_num_consts(context, model) }, (_, index) => {
    const constant = api.model_get_const_decl(context, model, index);
    const value = api.model_get_const_interp(context, model, constant);
    const truth: number = api.get_bool_value(context, value);
    const text = truth === 0 ? api.get_numeral_string(context, value) : String(truth > 0);
    return [api.get_symbol_string(context, api.get_decl_name(context, constant)), text] as const;
  });
  api.model_dec_ref(context, model);
  return new Map(entries);
};
