// The file of a store, in the browser's own file system for this site (OPFS). Only a worker can write it at once.

let file = null, folder, name, locks, proof, key, keyName;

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
      await openNewest(`${encodeURIComponent(store)}.hhs`, waited > LetGoMs, `${encodeURIComponent(store)}.made`);
      break;
    } catch (failure) {
      // In its private windows Safari says the same as of a fault that passes.
      if (!folder && !isKept && (failure.name === 'SecurityError' || waited > LetGoMs)) return `this browser keeps no files for this page (${failure.name})`;
      if (waited > GiveUpMs) throw new Error(`the store '${store}' does not open, its data is not touched: ${failure.name}, ${failure.message}`);
    }
  }
  if (file.getSize() > 0 || !await has(`${encodeURIComponent(store)}.made`)) return '';
  file.close();
  throw new Error(`the store '${store}' has 0 bytes, so all that it held is gone. Delete this site's data in the browser to start empty`);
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
  const to = await (await folder.getFileHandle(keyName, { create: true })).createSyncAccessHandle();
  try {
    to.truncate(bytes.length);
    put(to, bytes, 0);
  } finally {
    to.close();
  }
}

// Nobody else can open a file that is open, and a tab that is suspended does not let go of it. Then its store goes on in a copy: NAME.hhs.2, .3 and so on.
async function openNewest(first, isCopied, mark) {
  const nameOf = number => number > 1 ? `${first}.${number}` : first, numbers = [1];
  for await (const one of folder.keys()) if (one.startsWith(`${first}.`) && +one.slice(first.length + 1) > 1) numbers.push(+one.slice(first.length + 1));
  numbers.sort((a, b) => a - b);
  let whole = numbers.length - 1;
  while (whole > 0 && await isCutOff(nameOf(numbers[whole]))) whole--;
  name = nameOf(numbers[whole]);
  if (!await has(name)) await folder.removeEntry(mark).catch(() => {});   // the store was deleted on purpose
  try {
    for (const cutOff of numbers.slice(whole + 1)) await folder.removeEntry(nameOf(cutOff));
    file = await (await folder.getFileHandle(name, { create: true })).createSyncAccessHandle();
  } catch (inUse) {
    if (!isCopied || !['NoModificationAllowedError', 'InvalidStateError'].includes(inUse.name)) throw inUse;   // what Chromium calls it, and what Safari does
    const from = name;
    name = nameOf(numbers.at(-1) + 1);
    file = await copy(from, name);
  }
  for (const other of numbers.map(nameOf)) if (other !== name) folder.removeEntry(other).catch(() => {});   // in use still: next time
}

// The first byte of a copy comes last.
const isCutOff = async copied => new Uint8Array(await (await (await folder.getFileHandle(copied)).getFile()).slice(0, 1).arrayBuffer())[0] !== FirstByte;

async function copy(from, to) {
  const source = await folder.getFileHandle(from), made = await (await folder.getFileHandle(to, { create: true })).createSyncAccessHandle();
  try {
    const before = await source.getFile(), bytes = new Uint8Array(await before.arrayBuffer()), after = await source.getFile();
    if (after.lastModified !== before.lastModified || after.size !== bytes.length) throw new Error('another tab still writes to it');
    put(made, bytes.subarray(1), 1);
    put(made, bytes.subarray(0, 1), 0);
    return made;
  } catch (failure) {
    made.close();
    throw failure;
  }
}

function put(to, bytes, at) {
  if (to.write(bytes, { at }) !== bytes.length) throw new Error('the browser gives no more room');
  to.flush();
}

const guarded = what => (...args) => {
  try { what(...args); return ''; } catch (failure) { return `${failure.name}: ${failure.message}`; }
};

/** What the runtime calls. */
export const calls = {
  size: () => file.getSize(),
  read: guarded((view, at) => { const bytes = new Uint8Array(view.byteLength); file.read(bytes, { at }); view.set(bytes); }),
  write: guarded((view, at) => { proof = null; put(file, view.slice(), at); }),
  cut: guarded(length => { file.truncate(length); file.flush(); }),
  close: () => file.close(),
  key: () => key,
  eraseKey,
};

const FirstByte = 'H'.charCodeAt(), KeyBytes = 32, LetGoMs = 1000, GiveUpMs = 15_000;
