import { setTimeout as sleep } from "node:timers/promises";

/** Repeats `check` until it stops throwing, and returns its result. */
export async function eventually(check, limitMs = 40_000) {
  const deadline = Date.now() + limitMs;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > deadline) throw error;
    }
    await sleep(50);
  }
}

/** Waits for a truthy result. */
export function until(what, find) {
  const timeout = new Error(`timed out waiting for ${what}`);
  return eventually(async () => (await find()) || Promise.reject(timeout));
}
