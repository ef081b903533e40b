// Waits between attempts.

export const sleep = (ms: number): Promise<void> => new Promise((resume) => setTimeout(resume, ms));

/** Returns firstMs, doubled for each failure, and at most maxMs. A jitter of 0.5 takes up to half off at random. */
export const backoff = (failures: number, firstMs: number, maxMs: number, jitter = 0): number =>
  Math.min(maxMs, firstMs * 2 ** failures) * (1 - jitter * Math.random());
