/**
 * TypeORM 1.1.4: an optimistic lock compares the version when it reads, but `save` does not. Two
 * users edit version 1 of an invoice, and the second overwrites the first without an error.
 * https://github.com/typeorm/typeorm/issues/3608
 */
import { world } from "strategos/sim";
import type { Repository } from "typeorm";

interface Invoice {
  id: number;
  amount: number;
  version: number;
}

const schema = `
  CREATE TABLE invoices (id int PRIMARY KEY, amount int, version int);
  INSERT INTO invoices VALUES (1, 50, 1)`;

/** @param write returns whether the edit was accepted. */
const editing = (write: (invoices: Repository<Invoice>, invoice: Invoice) => Promise<boolean>) =>
  world((w) => {
    const db = w.postgres({ schema });
    let accepted = 0;
    let refused = 0;
    for (const [index, name] of ["a", "b"].entries())
      w.host(name, { start: 40 * index }, async (host) => {
        const { DataSource, EntitySchema, OptimisticLockVersionMismatchError } =
          await host.import<typeof import("typeorm")>("typeorm");
        const entity = new EntitySchema<Invoice>({
          name: "invoices",
          columns: {
            id: { type: "int", primary: true },
            amount: { type: "int" },
            version: { type: "int", version: true },
          },
        });
        const source = new DataSource({ type: "postgres", url: db.url, entities: [entity] });
        const invoices = (await source.initialize()).getRepository(entity);
        try {
          const lock = { mode: "optimistic", version: 1 } as const;
          const invoice = await invoices.findOneOrFail({ where: { id: 1 }, lock });
          if (await write(invoices, { ...invoice, amount: 100 + 100 * index })) accepted++;
          else refused++;
        } catch (error) {
          if (!(error instanceof OptimisticLockVersionMismatchError)) throw error;
          refused++;
        }
      });
    w.always("one edit of a version is accepted", () => accepted <= 1);
    w.sometimes("the other is refused", () => accepted === 1 && refused === 1);
  });

export default editing(async (invoices, invoice) => Boolean(await invoices.save(invoice)));

/** The remedy of https://github.com/typeorm/typeorm/issues/2848: the `UPDATE` names the version. */
export const withCondition = editing(async (invoices, { id, version, amount }) => {
  const { affected } = await invoices.update({ id, version }, { amount });
  return affected === 1;
});
