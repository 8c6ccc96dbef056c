// IndexedDB reports a full disk only at the commit, and a failed commit restarts the worker.
// Peers would then send the same data again, and cause one restart after another.
// So the restarted worker measures the free space, and refuses writes beyond it at once, as a full disk does with OPFS.

const PlentyBytesMin = 16 << 20;
const ProbeBytesMin = 64 << 10;
const ReserveBytes = 2 << 20;
const TrialMarginBytes = 1 << 20;
const MeasureEveryMs = 2000;

/** The number of bytes by which the files may grow. There is no limit until `measure` finds one. */
export class Quota {
  #database;
  #plentyBytes;
  #freeBytes = Infinity;
  #isWritable = true;
  #hasReserve = false;
  #nextMeasurementAt = 0;
  #triedBytes = 0;   // The size of the last successful trial, less the growth since then.
  #nextTrialAt = 0;

  /**
   * @param {import('./indexeddb-database.js').StoreDatabase} database
   * @param {number} storedBytes The length of the file of records. A migration can write that much in one commit.
   */
  constructor(database, storedBytes) {
    this.#database = database;
    this.#plentyBytes = Math.max(PlentyBytesMin, storedBytes);
  }

  get freeBytes() { return this.#freeBytes; }

  /**
   * Accounts for a write, or throws if it does not fit.
   * @param {number} growth In bytes; negative for a file that shrinks.
   */
  take(growth) {
    if (this.#isWritable && growth <= this.#freeBytes) {
      this.#freeBytes -= growth;
      this.#triedBytes -= growth;
      return;
    }
    if (performance.now() >= this.#nextMeasurementAt) this.measure();   // the user may have freed space
    throw new DOMException('the browser has no more space for this site, or cannot write to IndexedDB', 'QuotaExceededError');
  }

  /**
   * Whether an optional write has room. It must not fail a commit, which may also hold a user's write. If the room is unknown, a trial begins.
   * @param {number} bytes
   */
  isKnownToFit(bytes) {
    if (this.#freeBytes < Infinity) return bytes <= this.#freeBytes;
    if (bytes <= this.#triedBytes) return true;
    if (performance.now() >= this.#nextTrialAt) this.#runTrial(bytes + TrialMarginBytes);
    return false;
  }

  /** Sets space aside before attachments can fill the quota, because deleting them takes a write, too. */
  reserve() {
    if (this.#hasReserve || this.#freeBytes < Infinity) return;
    this.#hasReserve = true;
    this.#database.tryReserve(ReserveBytes);
  }

  /** Releases the reserve, and finds the free space by trial: `navigator.storage.estimate()` does not report a full disk. */
  async measure() {
    this.#nextMeasurementAt = Infinity;
    const bytes = await this.#largestWrite().catch(() => 0);
    this.#isWritable = bytes > 0;
    this.#freeBytes = bytes === this.#plentyBytes ? Infinity : bytes / 2;   // the other half is for the database's overhead
    this.#nextMeasurementAt = performance.now() + MeasureEveryMs;
  }

  /** @param {number} bytes */
  async #runTrial(bytes) {
    this.#nextTrialAt = Infinity;
    this.#triedBytes = 0;
    const fits = await this.#database.fits(bytes);
    if (fits) this.#triedBytes += bytes;
    this.#nextTrialAt = fits ? 0 : performance.now() + MeasureEveryMs;
  }

  async #largestWrite() {
    await this.#database.releaseReserve();
    for (let bytes = this.#plentyBytes; bytes >= ProbeBytesMin; bytes >>= 2) {
      if (!await this.#database.tryReserve(bytes)) continue;
      await this.#database.releaseReserve();
      return bytes;
    }
    return 0;
  }
}
