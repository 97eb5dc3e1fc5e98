/**
 * Decides for each statement whether it gets a preemption point after each row, and whether
 * the verdict names it as not fully interleaved. Both depend on the schema, which hosts may change.
 */
import { words } from "../modules/stand-ins.ts";
import type { BuiltInServerHost } from "../servers/driver.ts";
import { atomicityOf } from "./atomicity.ts";
import type { Backend } from "./backend.ts";
import type { ScratchDatabase } from "./database.ts";
import {
  footprintListeners,
  type SqlFootprint,
  sqlFootprintOf,
  UNKNOWN_FOOTPRINT,
} from "./footprints.ts";
import { sqlLabel } from "./labels.ts";
import { ROW_POINT } from "./point-functions.ts";
import { applyEdits } from "./rewrite.ts";
import { readSchemaFacts, type SchemaFacts } from "./schema-facts.ts";
import { isControl, type Statement } from "./statement.ts";
import { sqlTokens } from "./tokens.ts";

/** A client's prepared statement. Its `sql` includes the preemption point after each row, if any. */
export interface PlannedStatement extends Statement {
  /** What the preemption point adds: a `column` to the statement's result, or the whole `result`. */
  readonly rowPoint?: "column" | "result";
}

interface Plan {
  readonly planned: PlannedStatement;
  readonly isAtomic: boolean;
  readonly mayChangeSchema: boolean;
  readonly drawsId?: boolean;
  /** Computed when it is first needed. */
  footprint?: SqlFootprint;
  /** The statement's text in the verdict, computed when it is first needed. */
  label?: string;
}

interface Schema {
  readonly facts: SchemaFacts;
  readonly plans: WeakMap<Statement, Plan>;
}

/** The schema with which runs start, by the control connection of its database. */
const initialSchemas = new WeakMap<Backend, Schema>();

const SESSION_VERBS = new Set(words("listen unlisten notify prepare deallocate discard close"));
const DDL_VERBS = new Set(words("create alter drop comment grant revoke"));

const usesNoTable = (statement: Statement): boolean =>
  isControl(statement) || SESSION_VERBS.has(statement.verb);

export class StatementPlans {
  readonly #database: ScratchDatabase;
  readonly #host: BuiltInServerHost;
  /** The sessions whose open transactions may have changed the schema. */
  readonly #migrating = new Set<Backend>();
  /** The labels of the statements that the verdict will name once there is a second session. */
  readonly #unnamed = new Set<string>();
  #schema: Schema | undefined;
  #hasSchemaChanged = false;
  /** An uncommitted `CREATE RULE` is not in `SchemaFacts`, but can already reject `RETURNING`. */
  #mayHaveNewRules = false;
  /** The sessions in which an insert has taken a serial id. */
  readonly #drawingSessions = new Set<Backend>();
  #sessions = 0;

  constructor(database: ScratchDatabase, host: BuiltInServerHost) {
    this.#database = database;
    this.#host = host;
  }

  /** Like `ScratchDatabase.prepare`, but adds a preemption point to a write of several rows. */
  async prepare(text: string): Promise<PlannedStatement> {
    const statement = this.#database.prepare(text);
    this.#mayHaveNewRules ||= statement.isRoutine && /\b(?:create|replace)\s+rule\b/i.test(text);
    if (this.#isExempt(statement) || this.#mayHaveNewRules) return statement;
    return (await this.#plan(statement)).planned;
  }

  /** Records that a session is about to run a statement. Returns true for an atomic statement. */
  async recordExecution(statement: Statement, session: Backend): Promise<boolean> {
    const listener = footprintListeners.get(this.#host);
    if (statement.commits) listener?.("commit");
    if (this.#isExempt(statement)) return false;

    const plan = await this.#plan(statement);
    listener?.(this.#footprintOf(plan));

    const drawsId = plan.drawsId === true && !this.#host.isQuiet;
    const isFirstDraw = drawsId && !this.#drawingSessions.has(session);
    if (isFirstDraw) this.#drawingSessions.add(session);
    if (isFirstDraw || statement.readsWriterIds || statement.ordersWriterIds) this.#nameIdOrder();

    if (plan.mayChangeSchema) {
      this.#migrating.add(session);
      this.#hasSchemaChanged = true;
      initialSchemas.delete(this.#database.control);
    }
    // The plan does not know of changes to the schema that are not committed yet.
    if ((plan.isAtomic && !this.#migrating.has(session)) || this.#host.isQuiet)
      return plan.isAtomic;

    this.#unnamed.add((plan.label ??= patternOf(statement)));
    this.#nameStatements();
    return false;
  }

  recordLogin(): void {
    this.#sessions++;
    this.#nameStatements();
  }

  /** Records that a session may have committed, and whether its transaction is over. */
  recordCommit(session: Backend, isIdle: boolean): void {
    if (this.#migrating.has(session)) this.#schema = undefined;
    if (isIdle) this.#migrating.delete(session);
  }

  /** Whether a statement needs no plan. On PGlite none does, since not even transactions overlap. */
  #isExempt(statement: Statement): boolean {
    return usesNoTable(statement) || this.#database.server.kind === "embedded";
  }

  #footprintOf(plan: Plan): SqlFootprint {
    if (plan.mayChangeSchema) return UNKNOWN_FOOTPRINT;
    return (plan.footprint ??= sqlFootprintOf(plan.planned.text, this.#schema!.facts));
  }

  /**
   * An insert takes its serial id before its transaction id, and no preemption point lies between.
   * Only code that orders transaction ids could tell that another session's insert has overtaken it there.
   */
  #nameIdOrder(): void {
    const database = this.#database;
    if (this.#drawingSessions.size < 2 || !database.revealsWriterIds || !database.ordersWriterIds)
      return;
    this.#host.assume({ kind: "id-order", server: this.#host.name }, "pass");
  }

  #nameStatements(): void {
    if (this.#sessions < 2) return;
    for (const label of this.#unnamed)
      this.#host.assume(
        { kind: "atomic-statements", server: this.#host.name, statements: [label] },
        "pass",
      );
    this.#unnamed.clear();
  }

  async #plan(statement: Statement): Promise<Plan> {
    if (statement.mayChangeCatalogs)
      return { planned: statement, isAtomic: false, mayChangeSchema: true };

    const { control } = this.#database;
    this.#schema ??= initialSchemas.get(control) ?? {
      facts: await readSchemaFacts(control),
      plans: new WeakMap(),
    };
    if (!this.#hasSchemaChanged) initialSchemas.set(control, this.#schema);

    const { facts, plans } = this.#schema;
    const plan = plans.get(statement) ?? planStatement(statement, facts);
    plans.set(statement, plan).set(plan.planned, plan);
    return plan;
  }
}

const planStatement = (statement: PlannedStatement, facts: SchemaFacts): Plan => {
  const atomicity = atomicityOf(statement.text, facts);
  const needsPoint = atomicity.writesManyRows && !facts.noticesReturning && !statement.rowPoint;
  return {
    planned: needsPoint ? addRowPoint(statement, atomicity.hasReturning) : statement,
    isAtomic: atomicity.isAtomic,
    drawsId: atomicity.drawsId,
    mayChangeSchema: atomicity.callsRoutine && facts.hasDdlRoutines,
  };
};

/**
 * The server evaluates `RETURNING` after it has written each row. Unlike a trigger or a condition,
 * a point there changes neither the catalogs nor the query plan.
 */
const addRowPoint = (statement: Statement, hasReturning: boolean): PlannedStatement => {
  const { end } = [...sqlTokens(statement.sql)].findLast(({ word }) => word !== ";")!;
  const replacement = `${hasReturning ? "," : " RETURNING"} ${ROW_POINT}`;
  const sql = applyEdits(statement.sql, [{ range: { start: end, end }, replacement }]);
  return { ...statement, sql, rowPoint: hasReturning ? "column" : "result" };
};

/** Labels a statement without its constants, which may differ in each run, and DDL by its verb. */
const patternOf = ({ text, verb }: Statement): string => {
  if (DDL_VERBS.has(verb)) return `${verb.toUpperCase()} …`;

  const edits = [...sqlTokens(text)]
    .filter(({ kind, word }) => verb !== "do" && (kind === "string" || /^\d/.test(word)))
    .map((range) => ({ range, replacement: "?" }));
  return sqlLabel(applyEdits(text, edits).replace(/;\s*$/, ""));
};
