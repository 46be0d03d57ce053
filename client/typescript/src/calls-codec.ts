// The wire format of `POST /calls`: a format byte, then bincode 2 with little-endian, variable-length integers. A string
// or a list starts with its length. cluster/api/src/batch/calls.rs defines the fields.

const FORMAT = 2;

/** A smaller integer is one byte. These two tags precede a 16-bit and a 32-bit integer. */
const U16_TAG = 251;
const U32_TAG = 252;

/** Enough for a few typical calls. The buffer doubles when it is full. */
const INITIAL_CAPACITY_BYTES = 2048;

export interface WireCall {
  method: string;
  path: string;
  headers: Record<string, string>;
  body: string;
}

export interface WireAnswer {
  status: number;
  /** By lower-case name. */
  headers: Map<string, string>;
  body: string;
}

export function encodeCalls(calls: readonly WireCall[]): Uint8Array {
  const writer = new Writer();
  writer.integer(FORMAT);
  writer.integer(calls.length);
  for (const { method, path, headers, body } of calls) {
    writer.string(method);
    writer.string(path);
    const entries = Object.entries(headers);
    writer.integer(entries.length);
    for (const [name, value] of entries) {
      writer.string(name);
      writer.string(value);
    }
    writer.string(body);
  }
  return writer.finish();
}

/** Throws unless `bytes` are exactly `count` responses. */
export function decodeAnswers(bytes: Uint8Array, count: number): WireAnswer[] {
  const reader = new Reader(bytes);
  if (reader.integer() !== FORMAT) throw undecodable("its format is unknown");
  if (reader.integer() !== count) throw undecodable("it does not have one entry for each call");
  const answers: WireAnswer[] = [];
  while (answers.length < count) {
    const status = reader.integer();
    const headers = new Map<string, string>();
    for (let left = reader.integer(); left > 0; left--) headers.set(reader.string().toLowerCase(), reader.string());
    answers.push({ status, headers, body: reader.string() });
  }
  if (!reader.isAtEnd) throw undecodable("it has trailing bytes");
  return answers;
}

const undecodable = (reason: string): Error => new Error(`cannot decode the coalesced response: ${reason}`);

class Writer {
  readonly #encoder = new TextEncoder();
  #bytes = new Uint8Array(INITIAL_CAPACITY_BYTES);
  #length = 0;

  integer(value: number): void {
    const width = value < U16_TAG ? 1 : value <= 0xffff ? 2 : 4;
    this.#reserve(1 + width);
    if (width > 1) this.#bytes[this.#length++] = width === 2 ? U16_TAG : U32_TAG;
    for (let i = 0; i < width; i++) this.#bytes[this.#length++] = value >>> (8 * i);
  }

  string(text: string): void {
    // Nearly all strings are short and ASCII. Copying them is much cheaper than the allocation in `TextEncoder.encode`.
    const encoded = /[^ -~]/.test(text) ? this.#encoder.encode(text) : undefined;
    const { length } = encoded ?? text;
    this.integer(length);
    this.#reserve(length);
    const [bytes, start] = [this.#bytes, this.#length];
    if (encoded) bytes.set(encoded, start);
    else for (let i = 0; i < length; i++) bytes[start + i] = text.charCodeAt(i);
    this.#length += length;
  }

  finish(): Uint8Array {
    return this.#bytes.subarray(0, this.#length);
  }

  #reserve(count: number): void {
    if (this.#length + count <= this.#bytes.length) return;
    const larger = new Uint8Array(2 * (this.#length + count));
    larger.set(this.#bytes);
    this.#bytes = larger;
  }
}

class Reader {
  readonly #decoder = new TextDecoder("utf-8", { fatal: true });
  #offset = 0;

  constructor(private readonly bytes: Uint8Array) {}

  get isAtEnd(): boolean {
    return this.#offset === this.bytes.length;
  }

  integer(): number {
    const first = this.bytes[this.#advance(1)] as number;
    if (first < U16_TAG) return first;
    if (first > U32_TAG) throw undecodable("an integer is out of range");
    return this.#take(first === U16_TAG ? 2 : 4).reduceRight((value, byte) => value * 256 + byte, 0);
  }

  string(): string {
    const bytes = this.#take(this.integer());
    try {
      return this.#decoder.decode(bytes);
    } catch {
      throw undecodable("a string is not UTF-8");
    }
  }

  #take(count: number): Uint8Array {
    return this.bytes.subarray(this.#advance(count), this.#offset);
  }

  /** Returns the offset before the move. */
  #advance(count: number): number {
    if (count > this.bytes.length - this.#offset) throw undecodable("it is truncated");
    this.#offset += count;
    return this.#offset - count;
  }
}
