// Follows what the chunks of the AI SDK say about the end of an answer.

import type { Piece } from "./types.js";
import { errorTextOf, fieldsOf } from "../base/pack.js";

/** The finish reasons of a model that had more to say. */
const CUT_REASONS: readonly unknown[] = ["interrupted", "error", "length", "content-filter"];

export class Outcome {
  #reported: Piece["end"];
  #lastType: unknown;
  /** What has come since the last `finish`. A model's steps need another one, and handwritten parts don't. */
  #hasStart = false;
  #hasStep = false;
  /** The number of texts that have not ended, and the tool calls whose input has not. */
  #openTexts = 0;
  readonly #openInputs = new Set<unknown>();

  /** How the chunks so far end the message. */
  get state(): NonNullable<Piece["end"]> {
    const isCut = this.#hasStep || this.#lastType === "start" || (this.#hasStart && this.#isInPart);
    return this.#reported ?? (isCut ? "stopped" : "done");
  }

  /** Whether the last chunk says that no more follow. */
  get isClosed(): boolean {
    return this.#lastType === "abort" || this.#lastType === "finish";
  }

  get #isInPart(): boolean {
    return this.#openTexts > 0 || this.#openInputs.size > 0;
  }

  note(chunk: unknown): void {
    const { type, finishReason, toolCallId } = fieldsOf(chunk);
    this.#lastType = type;
    // The SDK reports "other" if the model's connection ends early.
    const isCut = CUT_REASONS.includes(finishReason) || (finishReason === "other" && this.#isInPart);
    if (errorTextOf(chunk) !== undefined) this.#reported = "failed";
    if (type === "abort" || (type === "finish" && isCut)) this.#reported ??= "stopped";
    if (type === "start") this.#hasStart = true;
    if (type === "start-step") this.#hasStep = true;
    if (type === "text-start" || type === "reasoning-start") this.#openTexts += 1;
    if (type === "text-end" || type === "reasoning-end") this.#openTexts -= 1;
    if (type === "tool-input-start") this.#openInputs.add(toolCallId);
    if (type === "tool-input-available" || type === "tool-input-error") this.#openInputs.delete(toolCallId);
    if (type === "finish") [this.#hasStart, this.#hasStep] = [false, false];
    if (type !== "finish" && type !== "reset-step") return;
    this.#openTexts = 0;
    this.#openInputs.clear();
  }
}
