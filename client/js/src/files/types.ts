// What gateways tell clients and backends about a file.

/** An uploaded file, as a message lists it in its payload's `files`. */
export interface FileInfo {
  readonly id: string;
  readonly name: string;
  /** In bytes. */
  readonly size: number;
  /** The media type according to its first bytes, such as "image/png". */
  readonly type: string;
}

/** A file with an address from which anybody can load it for a while. */
export interface FileAddress extends FileInfo {
  /** Append `&download` to get any type as an attachment. */
  readonly url: string;
  /** When the address expires by the gateway's clock, in milliseconds since 1970. */
  readonly expiresAt: number;
}
