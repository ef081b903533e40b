// Makes the sound itself, so it needs no file, and no Content-Security-Policy blocks it.

import { attempt } from "@starling/client/sharing";

/** After a sound, all tabs are quiet for this long. */
const QUIET_MS = 3_000;
/** A browser that allows no sound yet would play it after the next click. */
const START_MS = 500;

const sleep = (ms: number) => new Promise<void>((resolve) => setTimeout(resolve, ms));

export class Speaker {
  #audio: AudioContext | undefined;
  #isBusy = false;

  /** Safari only plays from a context that has once been started by a click or a key. */
  unlock(): void {
    if (!this.#audio) void this.#start().then(() => this.#rest());
  }

  /** Plays the sound if the browser allows it, no tab has just done so, and `claim` then agrees. */
  async play(claim: () => boolean): Promise<void> {
    if (this.#isBusy) return;
    this.#isBusy = true;
    const audio = await this.#start();
    // A tab that can't play must leave the lock to one that can.
    if (audio?.state === "running") {
      const ring = async (lock: unknown) => {
        if (!lock || !claim()) return;
        chime(audio);
        await sleep(QUIET_MS);
      };
      // Pages without HTTPS have no locks, and blocked cookies make them fail.
      const request = navigator.locks?.request("starling-sound", { ifAvailable: true }, ring);
      await (request?.catch(() => ring(true)) ?? ring(true));
    }
    this.#isBusy = false;
    this.#rest();
  }

  close(): void {
    this.#audio?.close().catch(() => {});
  }

  async #start(): Promise<AudioContext | undefined> {
    this.#audio ??= attempt(() => new AudioContext());
    await Promise.race([this.#audio?.resume().catch(() => {}), sleep(START_MS)]);
    return this.#audio;
  }

  /** A running context keeps the device awake. */
  #rest(): void {
    if (!this.#isBusy) this.#audio?.suspend().catch(() => {});
  }
}

/** Two rising notes that fade within 0.4 s. */
function chime(audio: AudioContext): void {
  const now = audio.currentTime;
  const tone = new OscillatorNode(audio, { frequency: 660 });
  const volume = new GainNode(audio, { gain: 0 });
  tone.frequency.setValueAtTime(880, now + 0.09);
  volume.gain.setTargetAtTime(0.08, now, 0.005).setTargetAtTime(0, now + 0.1, 0.05);
  tone.connect(volume).connect(audio.destination);
  tone.start();
  tone.stop(now + 0.4);
}
