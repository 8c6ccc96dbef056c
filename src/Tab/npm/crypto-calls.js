// The imports of ScriptCrypto.cs, WebCrypto.cs and WebBatchCrypto.cs, for the worker of hhs.js and for Hhs.Blazor.
// noble.mjs bundles them into noble.js, because the service workers of apps name the runtime's files, and would not cache a new one.

/**
 * @typedef {import('../wwwroot/indexeddb-store.js').MemoryView} MemoryView
 * @typedef {Uint8Array<ArrayBuffer>} Bytes
 * @typedef {(key: Uint8Array, nonce: Uint8Array) => Record<'encrypt' | 'decrypt', (input: Uint8Array) => Uint8Array>} Cipher
 */

// A page that comes by plain HTTP has no crypto.subtle. The loader of .NET demands an object there, but accepts null, and does not use it.
if (!crypto.subtle) Object.assign(crypto, { subtle: null });

/**
 * @param {{ localHeapViewU8(): Uint8Array }} runtime
 * @param {(bytes: Uint8Array) => Uint8Array} sha256
 * @param {Cipher} chacha20poly1305
 * @param {(key: Uint8Array, message: Uint8Array) => Uint8Array} hmacSha256
 */
export const makeCryptoCalls = (runtime, sha256, chacha20poly1305, hmacSha256) => ({
  verify,
  multiplyAll,
  /** @type {(at: number, length: number, to: number) => void} */
  hashAt: (at, length, to) => runtime.localHeapViewU8().set(sha256(runtime.localHeapViewU8().subarray(at, at + length)), to),
  /** @type {(key: MemoryView, nonce: MemoryView, message: MemoryView, box: MemoryView) => void} */
  seal: (key, nonce, message, box) => box.set(chacha20poly1305(key.slice(), nonce.slice()).encrypt(message.slice())),
  /** @type {(key: MemoryView, nonce: MemoryView, box: MemoryView, message: MemoryView) => boolean} */
  open: (key, nonce, box, message) => {
    try { message.set(chacha20poly1305(key.slice(), nonce.slice()).decrypt(box.slice())); } catch { return false; }
    return true;
  },
  /**
   * Implements HostCrypto.OpenContent. The arguments are addresses and lengths in the runtime's memory.
   * @type {(...addressesAndLengths: number[]) => boolean}
   */
  openAt: (key, infoStart, infoLength, author, salt, text, textLength, plain, plainLength) => {
    const heap = runtime.localHeapViewU8();
    const box = new Uint8Array(plainLength + TagBytes);
    // For a key of one block, HKDF-Expand is the HMAC of the info and the byte 1 (RFC 5869, section 2.3).
    const info = new Uint8Array(infoLength + 2 * HashBytes + 1).fill(1);
    info.set(heap.subarray(infoStart, infoStart + infoLength));
    const isDecoded = decodeBase64(heap.subarray(author, author + HashLetters), info.subarray(infoLength, infoLength + HashBytes))
      && decodeBase64(heap.subarray(salt, salt + HashLetters), info.subarray(infoLength + HashBytes, -1))
      && decodeBase64(heap.subarray(text, text + textLength), box);
    if (!isDecoded) return false;
    const cipher = chacha20poly1305(hmacSha256(heap.subarray(key, key + HashBytes), info), ZeroNonce);
    try { heap.set(cipher.decrypt(box), plain); } catch { return false; }
    return true;
  },
});

const HashBytes = 32, HashLetters = 44, TagBytes = 16;
const ZeroNonce = new Uint8Array(12);
const Alphabet = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/';
const Digits = Int8Array.from({ length: 256 }, (_, code) => Alphabet.indexOf(String.fromCharCode(code)));
const Padding = '='.charCodeAt(0);

/**
 * Fills `bytes`, and returns true if the text is their canonical Base64.
 * @type {(text: Uint8Array, bytes: Uint8Array) => boolean}
 */
function decodeBase64(text, bytes) {
  if (text.length !== 4 * Math.ceil(bytes.length / 3)) return false;
  let at = 0, bits = 0, bitCount = 0;
  for (let written = 0; written < bytes.length; at++) {
    const digit = Digits[text[at]];
    if (digit < 0) return false;
    bits = (bits << 6) | digit;
    bitCount += 6;
    if (bitCount < 8) continue;
    bitCount -= 8;
    bytes[written++] = bits >> bitCount;
    bits &= (1 << bitCount) - 1;
  }
  while (at < text.length && text[at] === Padding) at++;
  return bits === 0 && at === text.length;
}

// Keys are kept between batches, because in a group most signatures of one batch have different authors.
const importedKeys = new Map();
const ImportedKeysMax = 1024;

/** @type {(raw: Bytes) => Promise<CryptoKey>} */
function importKey(raw) {
  const name = raw.join();
  if (importedKeys.has(name)) return importedKeys.get(name);
  if (importedKeys.size === ImportedKeysMax) importedKeys.clear();
  const key = crypto.subtle.importKey('raw', raw, 'Ed25519', false, ['verify']);
  importedKeys.set(name, key);
  return key;
}

/** @type {(keys: Bytes, signatures: Bytes, messages: Bytes, lengths: Int32Array) => Promise<string>} */
async function verify(keys, signatures, messages, lengths) {
  try {
    let at = 0;
    return (await Promise.all(Array.from(lengths, async (length, i) => {
      const message = messages.subarray(at, at += length);
      const key = await importKey(keys.subarray(32 * i, 32 * i + 32));
      return await crypto.subtle.verify('Ed25519', key, signatures.subarray(64 * i, 64 * i + 64), message) ? '1' : '0';
    }))).join('');
  } catch {
    return '';   // no Ed25519 here: the peer verifies itself
  }
}

// WebCrypto imports a secret key only with this header (RFC 8410, section 7).
const ScalarHeader = [0x30, 0x2e, 0x02, 0x01, 0x00, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x6e, 0x04, 0x22, 0x04, 0x20];
const PointBytes = 32;

/**
 * Writes X25519 of one scalar with each point. Returns false if the browser lacks X25519, or refuses a point.
 * @type {(scalar: Bytes, points: Bytes, products: { set(bytes: Uint8Array): void, dispose?(): void }) => Promise<boolean>}
 */
async function multiplyAll(scalar, points, products) {
  try {
    const secret = await crypto.subtle.importKey('pkcs8', Uint8Array.from([...ScalarHeader, ...withLowestBit(scalar)]), 'X25519', false, ['deriveBits']);
    const all = new Uint8Array(points.length);
    await Promise.all(Array.from({ length: points.length / PointBytes }, async (_, i) => {
      all.set(await multiply(secret, points.subarray(PointBytes * i, PointBytes * (i + 1))), PointBytes * i);
    }));
    products.set(all);
    return true;
  } catch {
    return false;
  } finally {
    products.dispose?.();
  }
}

/** @type {(secret: CryptoKey, point: Bytes) => Promise<Bytes>} */
async function multiply(secret, point) {
  const key = await crypto.subtle.importKey('raw', point, 'X25519', false, []);
  const product = new Uint8Array(await crypto.subtle.deriveBits({ name: 'X25519', public: key }, secret, 8 * PointBytes));
  if (product.length !== PointBytes || product.every(byte => byte === 0)) throw new RangeError('X25519 has no valid result');
  return product;
}

/**
 * WebKitGTK refuses a scalar that begins with a zero byte. X25519 ignores the lowest bit (RFC 7748, section 5), so setting it changes no result.
 * @type {(scalar: Bytes) => number[]}
 */
const withLowestBit = scalar => [scalar[0] | 1, ...scalar.subarray(1)];
