// The clock of a simulated browser. It runs in real time, and tests can advance it as with Playwright's `clock`.

import { setImmediate } from 'node:timers/promises';

export class Clock {
  /** How far the timers are ahead of real time, and how far the date is ahead of the timers. */
  #aheadMs = 0;
  #dateAheadMs = 0;
  #fixedDate;
  #timers = new Set();

  now() {
    return performance.now() + this.#aheadMs;
  }

  #date() {
    return this.#fixedDate ?? Math.floor(Date.now() + this.#aheadMs + this.#dateAheadMs);
  }

  /** Returns the globals of one document. `schedule` gets each due callback, and can run, delay or drop it. */
  globals(schedule) {
    const date = () => this.#date();
    return {
      Date: new Proxy(Date, {
        get: (target, name) => (name === 'now' ? date : target[name]),
        construct: (Target, args) => new Target(...(args.length > 0 ? args : [date()])),
      }),
      setTimeout: (callback, ms, ...args) => {
        const timer = { at: this.now() + (ms || 0), run: () => schedule(() => callback(...args)) };
        this.#timers.add(timer);
        this.#arm(timer);
        return timer;
      },
      clearTimeout: (timer) => this.#remove(timer),
    };
  }

  /** Advances as a device that sleeps: each timer that is due then runs once. */
  async fastForward(ms) {
    this.#aheadMs += ms;
    for (const timer of this.#sorted()) this.#arm(timer);
    await setImmediate();
  }

  /** Advances from one timer to the next. */
  async runFor(ms) {
    const end = this.now() + ms;
    for (let [next] = this.#sorted(); next?.at <= end; [next] = this.#sorted()) {
      this.#aheadMs += Math.max(0, next.at - this.now());
      this.#fire(next);
      await setImmediate();
    }
    await this.fastForward(Math.max(0, end - this.now()));
  }

  setSystemTime(time) {
    this.#dateAheadMs += time - this.#date();
  }

  setFixedTime(time) {
    this.#fixedDate = time;
  }

  stop() {
    for (const timer of this.#timers) this.#remove(timer);
  }

  #sorted() {
    return [...this.#timers].sort((a, b) => a.at - b.at);
  }

  #arm(timer) {
    clearTimeout(timer.handle);
    timer.handle = setTimeout(() => this.#fire(timer), Math.max(0, Math.ceil(timer.at - this.now()))).unref();
  }

  #fire(timer) {
    this.#remove(timer);
    timer.run();
  }

  #remove(timer) {
    if (this.#timers.delete(timer)) clearTimeout(timer.handle);
  }
}
