// The functions that the package's C# code imports. ScriptModules.cs loads this module.
import { reload, wasCleared } from './after-sign-out.js';
import { cryptoCalls } from './noble.js';
import { keepPaceWhenHidden, nextTask } from './scheduling.js';
import { Tab } from './tab.js';
import { TurnStore } from './turn-store.js';

/** @typedef {import('./indexeddb-store.js').MemoryView} MemoryView */

const FileCount = 3;   // as in BrowserStore.cs

/** @type {Map<number, TurnStore>} The open stores, by the numbers of their turns. */
const stores = new Map();

export function install() {
  const runtime = /** @type {any} */ (globalThis).getDotnetRuntime(0);
  runtime.setModuleImports('Hhs.Blazor.crypto', cryptoCalls(runtime));
  runtime.setModuleImports('Hhs.Blazor.files', fileCalls);
  runtime.setModuleImports('Hhs.Blazor.stores', storeCalls);
  runtime.setModuleImports('Hhs.Blazor.tabs', tabCalls);
  keepPaceWhenHidden(runtime.Module);
}

/** The imports of BrowserTab.cs. */
const tabCalls = {
  /** @type {(folder: string) => Tab} */
  create: folder => new Tab(nameOf(folder)),
  /** @type {(tab: Tab, report: (event: string) => void) => Promise<string | null>} */
  start: (tab, report) => errorOf(tab.start(report)),
  /** @type {(tab: Tab, message: string) => void} */
  broadcast: (tab, message) => tab.broadcast(message),
  /** @type {(tab: Tab, mode: import('./store-lock.js').LockMode) => void} */
  requestLock: (tab, mode) => tab.lock.request(mode),
  /** @type {(tab: Tab) => void} */
  releaseLock: tab => tab.lock.release(),
  /** @type {(tab: Tab) => void} */
  stop: tab => tab.stop(),
  isVisible: () => !document.hidden,
  nextTask,
  reload,
  wasCleared: () => wasCleared,
};

/** The imports of BrowserStore.cs. */
const storeCalls = {
  /** @type {(turn: number, folder: string, onFailure: import('./turn-store.js').OnFailure) => Promise<string | null>} */
  open: (turn, folder, onFailure) => errorOf(TurnStore.open(nameOf(folder), onFailure).then(store => stores.set(turn, store))),
  /** @type {(turn: number) => number | null} */
  freeBytes: turn => storeOf(turn).freeBytes,
  /** @type {(turn: number) => boolean} */
  isCommitted: turn => storeOf(turn).isCommitted,
  /** @type {(turn: number) => Promise<boolean>} */
  committed: turn => storeOf(turn).committed(),
  /** @type {(turn: number) => Promise<void>} */
  close: turn => {
    const store = storeOf(turn);
    stores.delete(turn);
    return store.close();
  },
  /** @type {(folder: string) => Promise<string | null>} */
  erase: folder => errorOf(TurnStore.erase(nameOf(folder))),
};

/** The imports of WorkerFile.cs. A file's number holds its turn, and its index in the store. */
const fileCalls = {
  /** @type {(file: number) => number} */
  size: file => filesOf(file).size(file % FileCount),
  /** @type {(file: number, view: MemoryView, position: number) => string} */
  read: (file, view, position) => filesOf(file).read(file % FileCount, view, position),
  /** @type {(file: number, view: MemoryView, position: number) => string} */
  write: (file, view, position) => filesOf(file).write(file % FileCount, view, position),
  /** @type {(file: number, size: number) => string} */
  cut: (file, size) => filesOf(file).cut(file % FileCount, size),
  /** @type {(file: number, bytes: number) => boolean} */
  canGrow: (file, bytes) => filesOf(file).canGrow(file % FileCount, bytes),
  close: () => {},   // the files end with their store
};

/** @param {number} turn */
const storeOf = turn => /** @type {TurnStore} */ (stores.get(turn));

/** @param {number} file */
const filesOf = file => storeOf(Math.floor(file / FileCount)).calls;

/**
 * The name of a store's database, lock and channel. The stores of hhs.js have another prefix.
 * @param {string} folder
 */
const nameOf = folder => `hhs app ${folder}`;

/**
 * @param {Promise<unknown>} work
 * @returns {Promise<string | null>} The name and message of its error, or null.
 */
const errorOf = work => work.then(() => null, error => `${error}`);
