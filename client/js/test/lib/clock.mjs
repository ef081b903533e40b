// A clock that only the test advances. Unlike Node's mock timers, it runs promises between timers.

/** Replaces the timers and clocks during a test. `timers` has the pending timers. */
export function mockClock(t) {
  const timers = new Set();
  let now = 1_000_000;
  t.mock.method(performance, "now", () => now);
  t.mock.method(Date, "now", () => 1_800_000_000_000 + Math.floor(now));
  // Connections of earlier tests may still clear real timers.
  const { clearTimeout } = globalThis;
  t.mock.method(globalThis, "clearTimeout", (timer) => timers.delete(timer) || clearTimeout(timer));
  t.mock.method(globalThis, "setTimeout", (fn, ms) => {
    // Like Node, which replaces delays that are out of range.
    const timer = { fn, at: now + (ms >= 1 && ms < 2 ** 31 ? ms : 1) };
    timers.add(timer);
    return timer;
  });

  /** Runs pending promises, and everything that is due within ms. */
  async function tick(ms = 0) {
    for (const end = now + ms; ;) {
      await new Promise(setImmediate);
      const [next] = [...timers].filter(({ at }) => at <= end).sort((a, b) => a.at - b.at);
      now = next?.at ?? end;
      if (!next) return;
      timers.delete(next);
      next.fn();
    }
  }

  /** Fails unless the condition becomes true after exactly ms. */
  async function takes(ms, condition) {
    await tick(ms - 1);
    if (condition()) throw new Error(`true before ${ms} ms: ${condition}`);
    await tick(1);
    if (!condition()) throw new Error(`false after ${ms} ms: ${condition}`);
  }

  return { tick, takes, timers };
}
