// The checks of the self-test. Each returns the details for its row, or throws.
import { open } from '../hhs.js';
import { deleteStoredData, hasDatabase, hasStoredData } from '../stored-data.js';

const ItemCount = 20;
const FileText = 'self-test '.repeat(20_000);

export class Checks {
  #store;
  /** @type {Promise<import('../hhs.js').Hhs> | undefined} */
  #opening;

  /** @param {string} runId Makes the store's name unique, so that no app and no other run has it. */
  constructor(runId) { this.#store = `hhs self-test ${runId}`; }

  async openStore() {
    const { notKept } = await this.#open();
    if (notKept) throw new Error(`memory only: ${notKept}`);
    return await hasDatabase(this.#store) ? 'IndexedDB' : 'OPFS';
  }

  async writeItems() {
    const hhs = await this.#open();
    const items = await hhs.map('items');
    for (let i = 0; i < ItemCount; i++) await items.add({ writer: hhs.keyId });
    return `${ItemCount} items`;
  }

  async attachFile() {
    const hhs = await this.#open();
    const files = await this.#files();
    await files.put('sample', { file: await hhs.attach(new Blob([FileText])) });
    return `${FileText.length / 1000} KB`;
  }

  async readBack() {
    const hhs = await this.#open();
    /** @type {import('../hhs.js').ReplicatedMap<{ writer: string }>} */
    const map = await hhs.map('items');
    const items = [...(await map.all()).values()];
    if (items.length !== ItemCount) throw new Error(`${items.length} of ${ItemCount} items are left`);
    if (items.some(({ writer }) => writer !== hhs.keyId)) throw new Error('the key has changed');
    const sample = await (await this.#files()).get('sample');
    if (!sample || await (await hhs.blob(sample.file)).text() !== FileText) throw new Error('the file is lost or damaged');
    return 'items, file and key';
  }

  async deleteStore() {
    await this.#opening?.then(hhs => hhs.close(), () => {});   // an earlier row shows why it did not open
    await deleteStoredData(this.#store);
    if (await hasStoredData(this.#store)) throw new Error('the store is still there');
    return 'nothing is left';
  }

  /** Both peers are in this page, so the check needs no server. */
  async syncTwoPeers() {
    const peers = await Promise.all([open({ keep: false }), open({ keep: false })]);
    try {
      const maps = await Promise.all(peers.map(peer => peer.map('shared', { seed: this.#store })));
      await Promise.all(maps.map((map, writer) => map.add({ writer })));
      peers[0].meet(peers[1]);
      for (const map of maps) {
        for await (const all of map.watch()) if (all.size === peers.length) break;
      }
      return 'both ways';
    } finally {
      await Promise.all(peers.map(peer => peer.close()));
    }
  }

  #open() { return this.#opening ??= open({ store: this.#store, allowMemory: true }); }

  /** @returns {Promise<import('../hhs.js').ReplicatedMap<{ file: import('../hhs.js').Attachment }>>} */
  async #files() { return (await this.#open()).map('files'); }
}
