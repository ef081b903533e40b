/**
 * The people whom a member has blocked.
 *
 * @packageDocumentation
 */

import type { Block, PageOptions, Status } from "./base/types.js";
import { fieldsOf, listOf } from "./cache/cache.js";
import { keep } from "./cache/keeper.js";
import type { Starling } from "./connection/starling.js";
import { blockedOf, blockStateOf, setBlocked } from "./rooms/blocked.js";
import { Paged } from "./rooms/paged.js";

export type { Block };

// A member has no more blocks, so the list is always complete.
const LIMIT = 1_000;
/** How long the components' messages wait for the gateway's list. A room may work without the database. */
const PATIENCE_MS = 3_000;

const isBlock = (value: unknown): value is Block => typeof fieldsOf(value).member === "string";

/**
 * This member's blocks, newest first. It loads them whenever the client is online, and follows the member's other
 * devices until `close`. It is empty if the gateway offers no blocks.
 */
export class Blocks extends Paged<Block> {
  #client: Starling<object>;
  #connId = "";
  #timer: ReturnType<typeof setTimeout> | undefined;

  constructor(client: Starling<object>) {
    // A hidden page must know them, too, or it would play a sound.
    super(LIMIT, LIMIT, true);
    this.#client = client;
    blockedOf(client); // At a reset, the set must be empty before this list reports its change.
    const keeper = keep(client, {
      read: (cache) => cache.read("blocks"),
      restore: (stored) => {
        const blocks = listOf(stored).filter(isBlock);
        const state = blockStateOf(client);
        state.tried ??= "storage";
        if (Array.isArray(stored)) state.blocks ??= new Map();
        this._restore(blocks.map((block) => [block.member, block]));
      },
      write: (cache) => this._isLoaded && client.offers("blocks") && cache.writeBlocks(this.entries),
    });
    this._ends.push(
      keeper.close,
      () => clearTimeout(this.#timer),
      this.on("change", keeper.changed),
      client.on("status", (status) => this.#follow(status)),
      client.on("reset", () => this._clear()),
      client.on("starling:frame", ({ type }) => type === "starling:blocks" && this.reload()),
    );
    this.#follow(client.status);
  }

  /** The ids of the blocked members. Each change creates a new set. */
  get members(): ReadonlySet<string> {
    return blockedOf(this.#client);
  }

  /** @internal */
  _isReady(): boolean {
    return this.#client.status.phase === "online";
  }

  /** @internal */
  async _page(options: PageOptions): Promise<[[string, Block][], string | undefined]> {
    if (!this.#client.offers("blocks")) return [[], undefined];
    const { blocks, next } = await this.#client.blocks(options);
    return [blocks.map((block) => [block.member, block]), next];
  }

  /** @internal */
  override _sorted(entries: Block[]): Block[] {
    return entries.sort((a, b) => b.since - a.since);
  }

  /** @internal */
  override _changed(): void {
    const isKnown = this._isLoaded || this._loaded.size > 0;
    if (isKnown && this._ends.length > 0) setBlocked(this.#client, this._loaded);
    if (this.error) blockStateOf(this.#client).tried = "gateway";
    if (this._isLoaded) clearTimeout(this.#timer);
    super._changed();
  }

  #follow({ phase, connId }: Status): void {
    // Each connection has to ask before it hears of changes.
    if (phase !== "online" || connId === this.#connId) return;
    this.#connId = connId;
    clearTimeout(this.#timer);
    if (!this._isLoaded) this.#timer = setTimeout(() => this.#giveUp(), PATIENCE_MS);
    this.reload();
  }

  #giveUp(): void {
    if (!this._isReady()) return;
    blockStateOf(this.#client).tried = "gateway";
    this._changed();
  }
}
