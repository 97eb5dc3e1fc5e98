/** Ordinary code with a database client. It knows nothing of the simulator. */

interface Database {
  get(key: string): Promise<number | undefined>;
  set(key: string, value: number): Promise<unknown>;
}

export async function book(db: Database): Promise<boolean> {
  const free = (await db.get("free")) ?? 0;
  if (free === 0) return false;
  await db.set("free", free - 1);
  return true;
}
