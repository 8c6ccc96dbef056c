// The imports of ScriptCrypto.cs and WebCrypto.cs, for the worker of hhs.js and for Hhs.Blazor.
// noble.mjs bundles them into noble.js, because the service workers of apps name the runtime's files, and would not cache a new one.

/**
 * @typedef {import('../wwwroot/indexeddb-store.js').MemoryView} MemoryView
 * @typedef {Uint8Array<ArrayBuffer>} Bytes
 * @typedef {(key: Uint8Array, nonce: Uint8Array) => Record<'encrypt' | 'decrypt', (input: Uint8Array) => Uint8Array>} Cipher
 */

/**
 * @param {{ localHeapViewU8(): Uint8Array }} runtime
 * @param {(bytes: Uint8Array) => Uint8Array} sha256
 * @param {Cipher} chacha20poly1305
 */
export const makeCryptoCalls = (runtime, sha256, chacha20poly1305) => ({
  verify,
  /** @type {(at: number, length: number, to: number) => void} */
  hashAt: (at, length, to) => runtime.localHeapViewU8().set(sha256(runtime.localHeapViewU8().subarray(at, at + length)), to),
  /** @type {(key: MemoryView, nonce: MemoryView, message: MemoryView, box: MemoryView) => void} */
  seal: (key, nonce, message, box) => box.set(chacha20poly1305(key.slice(), nonce.slice()).encrypt(message.slice())),
  /** @type {(key: MemoryView, nonce: MemoryView, box: MemoryView, message: MemoryView) => boolean} */
  open: (key, nonce, box, message) => {
    try { message.set(chacha20poly1305(key.slice(), nonce.slice()).decrypt(box.slice())); } catch { return false; }
    return true;
  },
});

/** @type {(keys: Bytes, signatures: Bytes, messages: Bytes, lengths: Int32Array) => Promise<string>} */
async function verify(keys, signatures, messages, lengths) {
  const known = new Map();
  /** @param {number} i */
  const keyAt = i => {
    const raw = keys.subarray(32 * i, 32 * i + 32), name = raw.join();
    if (!known.has(name)) known.set(name, crypto.subtle.importKey('raw', raw, 'Ed25519', false, ['verify']));
    return known.get(name);
  };
  try {
    let at = 0;
    return (await Promise.all(Array.from(lengths, async (length, i) => {
      const message = messages.subarray(at, at += length);
      return await crypto.subtle.verify('Ed25519', await keyAt(i), signatures.subarray(64 * i, 64 * i + 64), message) ? '1' : '0';
    }))).join('');
  } catch {
    return '';   // no Ed25519 here: the peer verifies itself
  }
}
