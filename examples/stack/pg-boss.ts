/** Sends two jobs to a queue with two workers, which fetch them with `SKIP LOCKED`. */
import { getConstructionPlans } from "pg-boss";
import { type Host, world } from "strategos/sim";

/** A queue is a table, and creating one during a run is slow. pg-boss needs the second itself. */
const QUEUES = ["mail", "__pgboss__send-it"];
const schema = [
  getConstructionPlans("pgboss"),
  ...QUEUES.map((name) => `SELECT pgboss.create_queue('${name}', '{"policy":"standard"}')`),
];

export default world(
  (w) => {
    const db = w.postgres({ schema });
    const done: number[] = [];
    const start = async (host: Host) => {
      const { PgBoss } = await host.import<typeof import("pg-boss")>("pg-boss");
      return new PgBoss(db.url).on("error", (error) => host.note(`${error}`)).start();
    };
    w.host("producer", async (host) => {
      const boss = await start(host);
      for (const n of [1, 2]) await boss.send("mail", { n });
    });
    for (const name of ["worker1", "worker2"])
      w.host(name, { start: 100 }, async (host) => {
        const boss = await start(host);
        await boss.work<{ n: number }>("mail", async ([job]) => void done.push(job!.data.n));
      });
    const completed = () => db.query("SELECT id FROM pgboss.job WHERE state = 'completed'").length;
    w.always("no job runs twice", () => new Set(done).size === done.length);
    w.sometimes("both are completed", () => done.length === 2 && completed() === 2);
  },
  { duration: 500, delays: [5, 40] },
);
