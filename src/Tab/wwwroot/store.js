// The files of a store, in the browser's own file system for this site (OPFS). Only a worker can write it at once.

let file = null, folder, name, locks, proof, key, keyName;
let pieces = null, piecesBytes = 0, whyNoPieces;

export const DatabasePrefix = 'hhs store ';
export const hasSyncHandles = () => !!globalThis.FileSystemFileHandle?.prototype.createSyncAccessHandle;
export const usesIndexedDb = async () => (await globalThis.indexedDB?.databases?.() ?? []).some(({ name }) => name.startsWith(DatabasePrefix));

/** Whether OPFS has the store. A failed first start leaves an empty file, which does not count. */
export async function hasFiles(root, store) {
  const start = encodeURIComponent(store);
  for await (const [one, found] of root) {
    if (one === `${start}.made` || (one.startsWith(`${start}.hhs`) && (await found.getFile()).size > 0)) return true;
  }
  return false;
}

/** Whether the store certainly belongs in OPFS. Otherwise indexeddb.js decides. */
export async function isPlainChoice(store) {
  try {
    return hasSyncHandles() && (await hasFiles(await navigator.storage.getDirectory(), store) || !await usesIndexedDb());
  } catch {
    return false;
  }
}

/** Output need not wait, because a write to OPFS is durable when it returns. */
export const afterCommit = send => send();

/**
 * Opens a store; answers why nothing can be kept, or nothing. Memory takes the place of a file only where the browser has none for this page: in that of a store
 * that does not open, it would hide all data. `isKept`: there was a file a moment ago. `locks`: they have the same holder until another tab takes over.
 */
export async function open(store, { isKept, locks: its = [] }) {
  locks = its;
  if (!navigator.storage?.getDirectory) return 'this browser has no files for pages (OPFS)';
  for (const began = performance.now(); ; await new Promise(next => setTimeout(next, 50))) {
    const waited = performance.now() - began;
    folder = null;
    try {
      folder = await navigator.storage.getDirectory();
      const unmark = () => folder.removeEntry(`${encodeURIComponent(store)}.made`).catch(() => {});   // the store was deleted on purpose
      [file, name] = await openNewest(`${encodeURIComponent(store)}.hhs`, waited > LetGoMs, unmark);
      break;
    } catch (failure) {
      // In its private windows Safari says the same as of a fault that passes.
      if (!folder && !isKept && (failure.name === 'SecurityError' || waited > LetGoMs)) return `this browser keeps no files for this page (${failure.name})`;
      if (waited > GiveUpMs) throw new Error(`the store '${store}' does not open, its data is not touched: ${failure.name}, ${failure.message}`);
    }
  }
  if (file.getSize() > 0 || !await has(`${encodeURIComponent(store)}.made`)) return openPieces(`${encodeURIComponent(store)}.pieces`).then(() => '');
  file.close();
  throw new Error(`the store '${store}' has 0 bytes, so all that it held is gone. Delete this site's data in the browser to start empty`);
}

// After the records: a copy then has all pieces that these name. Earlier releases would take NAME.hhs.pieces for a copy of NAME.hhs.
// Without room for a copy all else goes on, and attachments wait until the suspended tab lets go.
async function openPieces(first) {
  const attempt = async isCopied => {
    const [opened] = await openNewest(first, isCopied);
    try {
      if (opened.getSize() < PiecesHead.length) put(opened, PiecesHead, 0);
    } catch (full) {
      opened.close();
      throw full;
    }
    pieces = opened;
  };
  const pause = ms => new Promise(next => setTimeout(next, ms)), note = failure => { whyNoPieces = failure; };
  for (const end = performance.now() + LetGoMs; !pieces && performance.now() < end;) await attempt(false).catch(() => pause(50));
  if (!pieces) await attempt(true).catch(note);
  if (pieces) return;
  for await (const [one, found] of folder) if (one.startsWith(first)) piecesBytes = Math.max(piecesBytes, (await found.getFile()).size);
  (async () => { while (!pieces) await pause(LetGoMs).then(() => attempt(false)).catch(() => {}); })();
}

const opening = new Set();

// Chromium never answers createSyncAccessHandle if the file's handle is garbage-collected meanwhile. The runtime's start makes a collection likely.
async function openToWrite(one) {
  const handle = await folder.getFileHandle(one, { create: true });
  opening.add(handle);
  return handle.createSyncAccessHandle().finally(() => opening.delete(handle));
}

/** Marks the store as made. A tab that is closed while it first starts leaves an empty file, too, but no such mark. */
export const markAsMade = store => folder.getFileHandle(`${encodeURIComponent(store)}.made`, { create: true }).catch(() => {});

const has = one => folder.getFileHandle(one).then(() => true, () => false);

/** Whether all that was written counts: not where another tab has taken over, or the browser has deleted the data of this site. */
export const isOurs = () => proof ??= (async () => {
  if (!file) return true;
  const stays = isThere();
  const { held } = await navigator.locks.query(), holders = new Set(locks.map(name => held.find(lock => lock.name === name)?.clientId));
  return holders.size < 2 && stays;
})();

let isProofWanted = false;

/** Announces a call whose answer will need `isOurs`. */
export function expectAnswer() { isProofWanted = true; }

// The check runs during the flush. That is early enough, because a tab that takes over later copies the written bytes.
function startProof() {
  if (isProofWanted) isOurs().catch(() => {});   // the call reports a failure
  isProofWanted = false;
}

/** False once the browser has deleted the file. */
export const isThere = () => folder.getFileHandle(name).then(() => true, failure => failure.name !== 'NotFoundError');

/**
 * Reads NAME.key, the second half of the recovery phrase; `isNeeded`: makes it if there is none. False if that fails: a new phrase is then stored whole.
 * The file is never left open, since a suspended tab would keep it from being erased.
 */
export async function openKey(store, isNeeded) {
  keyName = `${encodeURIComponent(store)}.key`;
  try {
    const found = await folder.getFileHandle(keyName).catch(failure => { if (failure.name !== 'NotFoundError') throw failure; });
    key = new Uint8Array(found ? await (await found.getFile()).slice(0, 2 * KeyBytes).arrayBuffer() : 0);
    if (isNeeded && (key.length !== KeyBytes || key.every(byte => byte === 0))) await writeKey(key = crypto.getRandomValues(new Uint8Array(KeyBytes)));
    return true;
  } catch (failure) {
    console.info(`hhs: ${keyName} cannot be used: ${failure.name}, ${failure.message}`);
    return false;
  }
}

/** The last erasure of the key file. A call that has begun one is answered when it has ended. */
export let erasure;

function eraseKey() {
  const before = key;
  if (before.length === 0) return;
  key = new Uint8Array();
  erasure = writeKey(new Uint8Array(before.length)).then(() => folder.removeEntry(keyName)).catch(failure => {
    key = before;
    throw new Error(`${keyName} has half of your recovery phrase, and cannot be erased: ${failure.name}, ${failure.message}`);
  });
  erasure.catch(failure => console.info(`hhs: ${failure.message}`));
}

async function writeKey(bytes) {
  const to = await openToWrite(keyName);
  try {
    to.truncate(bytes.length);
    put(to, bytes, 0);
  } finally {
    to.close();
  }
}

// Nobody else can open a file that is open, and a tab that is suspended does not let go of it. Then its store goes on in a copy: NAME.hhs.2, .3 and so on.
// Answers the open file and its name.
async function openNewest(first, isCopied, onMissing) {
  const nameOf = number => number > 1 ? `${first}.${number}` : first, numbers = [1];
  for await (const one of folder.keys()) if (one.startsWith(`${first}.`) && +one.slice(first.length + 1) > 1) numbers.push(+one.slice(first.length + 1));
  numbers.sort((a, b) => a - b);
  let whole = numbers.length - 1;
  while (whole > 0 && await isCutOff(nameOf(numbers[whole]))) whole--;
  let name = nameOf(numbers[whole]), file;
  if (!await has(name)) await onMissing?.();
  try {
    for (const cutOff of numbers.slice(whole + 1)) await folder.removeEntry(nameOf(cutOff));
    file = await openToWrite(name);
  } catch (inUse) {
    if (!isCopied || !['NoModificationAllowedError', 'InvalidStateError'].includes(inUse.name)) throw inUse;   // what Chromium calls it, and what Safari does
    const from = name;
    name = nameOf(numbers.at(-1) + 1);
    file = await copy(from, name);
  }
  for (const other of numbers.map(nameOf)) if (other !== name) folder.removeEntry(other).catch(() => {});   // in use still: next time
  return [file, name];
}

// The first byte of a copy comes last.
const isCutOff = async copied => new Uint8Array(await (await (await folder.getFileHandle(copied)).getFile()).slice(0, 1).arrayBuffer())[0] !== FirstByte;

async function copy(from, to) {
  const source = await folder.getFileHandle(from), made = await openToWrite(to);
  try {
    const before = await source.getFile(), read = async (at, count) => new Uint8Array(await before.slice(at, at + count).arrayBuffer());
    for (let at = 1; at < before.size; at += CopyBytes) put(made, await read(at, CopyBytes), at);
    const firstByte = await read(0, 1), after = await source.getFile();
    if (after.lastModified !== before.lastModified || after.size !== before.size) throw new Error('another tab still writes to it');
    put(made, firstByte, 0);
    return made;
  } catch (failure) {
    made.close();
    await folder.removeEntry(to).catch(() => {});   // it may have taken all the room
    throw failure;
  }
}

function put(to, bytes, at, onWritten) {
  if (to.write(bytes, { at }) !== bytes.length) throw new Error('the browser gives no more room');
  onWritten?.();
  to.flush();
}

const guarded = what => (...args) => {
  try { what(...args); return ''; } catch (failure) { return `${failure.name}: ${failure.message}`; }
};

// A browser does not report its remaining quota. The store discards the zeros if a crash leaves them.
const tryGrowing = guarded((to, bytes) => {
  const size = to.getSize();
  to.truncate(size + bytes);
  to.truncate(size);
});

function fileOf(number) {
  if (number === 1 && !pieces) throw new Error(`the file of attachments does not open (${whyNoPieces.name}): close the other tabs of this site`);
  return [file, pieces][number];
}

const startOf = number => number * PiecesHead.length;

/** What the runtime calls. File 0 has the records, and file 1 the pieces, behind a head that the runtime does not see. */
export const calls = {
  size: n => Math.max(0, (n === 1 && !pieces ? piecesBytes : fileOf(n).getSize()) - startOf(n)),
  read: guarded((n, view, at) => { const bytes = new Uint8Array(view.byteLength); fileOf(n).read(bytes, { at: startOf(n) + at }); view.set(bytes); }),
  write: guarded((n, view, at) => { proof = null; put(fileOf(n), view.slice(), startOf(n) + at, startProof); }),
  cut: guarded((n, length) => { fileOf(n).truncate(startOf(n) + length); fileOf(n).flush(); }),
  canGrow: (n, bytes) => tryGrowing(fileOf(n), bytes) === '',
  close: n => [file, pieces][n]?.close(),
  key: () => key,
  eraseKey,
};

const FirstByte = 'H'.charCodeAt(), KeyBytes = 32, LetGoMs = 1000, GiveUpMs = 15_000, CopyBytes = 4 << 20;
const PiecesHead = new TextEncoder().encode('HHPIECE1');
