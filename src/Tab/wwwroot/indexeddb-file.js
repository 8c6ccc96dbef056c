// A file in memory that tracks its changed chunks, because .NET reads and writes synchronously and IndexedDB does not.

// Each append stores its whole chunk again. Larger chunks would slow down small writes, and smaller ones the start.
const ChunkBytes = 16 << 10;

/**
 * @typedef {object} FileChunks A whole file, or its changes since the last commit.
 * @property {number} size The file's length in bytes.
 * @property {Map<number, Uint8Array | undefined>} chunks By index. A chunk without a value is deleted, and reads as zeros.
 */

/** All chunks have the same length, and bytes beyond the end of the file are zero. */
export class ChunkedFile {
  #size;
  #chunks;
  /** @type {Set<number>} */
  #changed = new Set();

  /** @param {FileChunks} stored */
  constructor({ size, chunks }) {
    this.#size = size;
    this.#chunks = chunks;
  }

  get size() { return this.#size; }

  /**
   * @param {number} position
   * @param {number} length
   */
  read(position, length) {
    const bytes = new Uint8Array(length);
    for (const { index, offset, done, count } of splitRange(position, length)) {
      const chunk = this.#chunks.get(index);
      if (chunk) bytes.set(chunk.subarray(offset, offset + count), done);
    }
    return bytes;
  }

  /**
   * @param {number} position
   * @param {Uint8Array} bytes
   */
  write(position, bytes) {
    for (const { index, offset, done, count } of splitRange(position, bytes.length)) {
      this.#writableChunk(index).set(bytes.subarray(done, done + count), offset);
    }
    this.#size = Math.max(this.#size, position + bytes.length);
  }

  /** @param {number} size */
  truncate(size) {
    for (const { index, offset } of splitRange(size, this.#size - size)) {
      if (offset > 0) this.#writableChunk(index).fill(0, offset);
      else if (this.#chunks.delete(index)) this.#changed.add(index);
    }
    this.#size = size;
  }

  /** @returns {FileChunks} The changes since the last call. Later writes do not alter them. */
  takeChanges() {
    const chunks = new Map([...this.#changed].map(index => [index, this.#chunks.get(index)]));
    this.#changed.clear();
    return { size: this.#size, chunks };
  }

  /**
   * Copies a chunk at its first change, because a running commit may still need the old bytes.
   * @param {number} index
   */
  #writableChunk(index) {
    const current = this.#chunks.get(index);
    if (current && this.#changed.has(index)) return current;
    const copy = current?.slice() ?? new Uint8Array(ChunkBytes);
    this.#chunks.set(index, copy);
    this.#changed.add(index);
    return copy;
  }
}

/**
 * Splits a range of bytes at the borders of chunks. Each part has `count` bytes at `offset` of a chunk, and follows `done` bytes of the range.
 * @param {number} position
 * @param {number} length
 */
function* splitRange(position, length) {
  for (let done = 0; done < length;) {
    const offset = (position + done) % ChunkBytes;
    const count = Math.min(ChunkBytes - offset, length - done);
    yield { index: Math.floor((position + done) / ChunkBytes), offset, done, count };
    done += count;
  }
}
