// Consecutive calls of `add` on one map travel as one call, because a call costs far more than an item. AddBatch.cs runs it.

/** The items of one such call, and the callers that wait for their keys. */
export class AddBatch {
  #target;
  #length = 0;
  /** @type {{ item: string, resolve: (key: string) => void, reject: (error: unknown) => void }[]} */
  #calls = [];

  /** @param {string} target The JSON of all arguments except the item. */
  constructor(target) { this.#target = target; }

  /** @param {string} target */
  accepts(target) { return target === this.#target && this.#calls.length < CallsMax && this.#length < LengthMax; }

  /**
   * @param {string} item The JSON of `{ item }`.
   * @returns {Promise<string>} The item's key.
   */
  add(item) {
    this.#length += item.length;
    return new Promise((resolve, reject) => { this.#calls.push({ item, resolve, reject }); });
  }

  /** The arguments of the call, as lines of JSON. */
  get args() { return [this.#target, ...this.#calls.map(call => call.item)].join('\n'); }

  /**
   * Gives each caller its own key or error.
   * @param {(string | { error: string })[]} results
   * @param {(text: string) => Error} parseError
   */
  resolve(results, parseError) {
    for (const [i, result] of results.entries()) {
      if (typeof result === 'string') this.#calls[i].resolve(result);
      else this.#calls[i].reject(parseError(result.error));
    }
  }

  /** @param {unknown} error */
  reject(error) { for (const call of this.#calls) call.reject(error); }
}

// These bound one message, in calls and in characters. Further calls begin a new batch.
const CallsMax = 256, LengthMax = 1 << 18;
