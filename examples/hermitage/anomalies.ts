/**
 * The anomalies of Martin Kleppmann's Hermitage (https://github.com/ept/hermitage), as racing
 * requests. Nothing orders their statements: the search has to find the order that shows each one.
 */

export const SCHEMA = `CREATE TABLE items (id int PRIMARY KEY, value int);
  INSERT INTO items VALUES (1, 10), (2, 20)`;

interface Transaction {
  /** Runs a statement, and returns the column `value` of its rows. */
  readonly sql: (text: string) => Promise<number[]>;
  /** Rolls back. Without a transaction, it runs the compensating statement instead. */
  readonly abort: (compensation: string) => Promise<void>;
}

/** What each request has returned, once it has committed. */
type Results = readonly (readonly number[] | undefined)[];

export interface Anomaly {
  readonly requests: readonly ((transaction: Transaction) => Promise<number[] | void>)[];
  /** @param values the committed values, by ID, once all requests have ended. */
  readonly occurred: (results: Results, values: readonly number[]) => boolean;
}

const read = (id: number) => `SELECT value FROM items WHERE id = ${id}`;
const write = (id: number, value: number | string) =>
  `UPDATE items SET value = ${value} WHERE id = ${id}`;
const sum = (values: readonly number[]) => values.reduce((total, value) => total + value, 0);

/** A request that runs statements in turn, and returns all the values that they have read. */
const statements =
  (...texts: readonly string[]) =>
  async ({ sql }: Transaction) => {
    const values: number[] = [];
    for (const text of texts) values.push(...(await sql(text)));
    return values;
  };

export const ANOMALIES: Readonly<Record<string, Anomaly>> = {
  // Each row has another last writer.
  G0: {
    requests: [statements(write(1, 11), write(2, 21)), statements(write(1, 12), write(2, 22))],
    occurred: (_, [first, second]) => second !== first! + 10,
  },

  // A value is read that is then rolled back.
  G1a: {
    requests: [
      async ({ sql, abort }) => {
        await sql(write(1, 101));
        await abort(write(1, 10));
      },
      statements(read(1)),
    ],
    occurred: ([, reader]) => reader?.[0] === 101,
  },

  // A value is read that its own transaction then overwrites.
  G1b: {
    requests: [statements(write(1, 101), write(1, 11)), statements(read(1))],
    occurred: ([, reader]) => reader?.[0] === 101,
  },

  // Each transaction reads the write of the other.
  G1c: {
    requests: [statements(write(1, 11), read(2)), statements(write(2, 22), read(1))],
    occurred: ([one, other]) => one?.[0] === 22 && other?.[0] === 11,
  },

  // The values count their writers. The reader sees one in the first row, and then not in the second.
  OTV: {
    requests: [
      statements(write(1, "value + 1"), write(2, "value + 1")),
      statements(write(1, "value + 1"), write(2, "value + 1")),
      statements(read(1), read(2)),
    ],
    occurred: ([, , reader]) => reader !== undefined && reader[1]! - 20 < reader[0]! - 10,
  },

  // The new row matches both predicates, but only the second one returns it.
  "PMP-read": {
    requests: [
      statements(
        "SELECT value FROM items WHERE value = 30",
        "SELECT value FROM items WHERE value > 25",
      ),
      statements("INSERT INTO items VALUES (3, 30)"),
    ],
    occurred: ([reader]) => reader?.length === 1,
  },

  // A transaction finds a row that matches what it has just deleted.
  "PMP-write": {
    requests: [
      statements("UPDATE items SET value = value + 10"),
      statements("DELETE FROM items WHERE value = 20", "SELECT value FROM items WHERE value = 20"),
    ],
    occurred: ([, deleter]) => deleter?.length === 1,
  },

  // Two increments commit, and only one counts.
  P4: {
    requests: [1, 2].map(() => async ({ sql }) => {
      const [value] = await sql(read(1));
      await sql(write(1, value! + 1));
    }),
    occurred: ([one, other], [value]) => one !== undefined && other !== undefined && value !== 12,
  },

  // A transfer keeps the sum, but the reader sees another one.
  "G-single": {
    requests: [statements(read(1), read(2)), statements(write(1, 15), write(2, 15))],
    occurred: ([reader]) => reader !== undefined && sum(reader) !== 30,
  },

  // Each checks that the two rows together cover a withdrawal, and takes it from its own row.
  "G2-item": {
    requests: [1, 2].map((id) => async ({ sql }) => {
      const values = await sql("SELECT value FROM items WHERE id IN (1, 2)");
      if (sum(values) >= 30) await sql(write(id, "value - 30"));
    }),
    occurred: (_, values) => sum(values) < 0,
  },

  // Each inserts a row that matches a predicate, if there is none.
  G2: {
    requests: [3, 4].map((id) => async ({ sql }) => {
      const found = await sql("SELECT value FROM items WHERE value > 25");
      if (found.length === 0) await sql(`INSERT INTO items VALUES (${id}, 30)`);
    }),
    occurred: (_, values) => values.filter((value) => value > 25).length > 1,
  },
};
