/** An ordinary service and its client. They know nothing of the simulator. */
import { createServer } from "node:http";

export function startBank(charge: (order: string) => void): void {
  createServer((request, response) => {
    charge(request.url ?? "");
    response.end("charged");
  }).listen(80);
}

export async function pay(order: string): Promise<boolean> {
  for (let attempt = 0; attempt < 3; attempt++)
    try {
      const signal = AbortSignal.timeout(500);
      return (await fetch(`http://bank/${order}`, { method: "POST", signal })).ok;
    } catch {
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  return false;
}
