// Lets pending work run without any time passing, for tests on a fake clock or a disk in memory.

/** Yields to the event loop `count` times. */
export async function turns(count: number): Promise<void> {
  for (let turn = 0; turn < count; turn++) await new Promise((resolve) => setImmediate(resolve))
}
