// Groups: encrypted maps with rules, whose sealer makes writes final. The peer's side is GroupCalls.cs. Types: group.d.ts.

import { HhsError } from './link.js';
import { pushOf } from './push.js';
import { RuledSpace, textOf } from './ruled.js';
import { storeScreen } from './stored-screen.js';

/**
 * @typedef {import('./hhs.js').SpaceTransaction} SpaceTransaction
 * @typedef {{ signal?: AbortSignal }} WatchOptions
 */

/** The peer presents a group's items as a space with rules. This class offers those calls of that space which a group has. */
export class Group {
  #link;
  #space;
  #push;

  /**
   * @param {import('./link.js').Link} link
   * @param {{ id: string, name: string | null, me: string }} told
   */
  constructor(link, { id, name, me }) {
    this.#link = link;
    this.#space = new RuledSpace(link, /** @type {any} */ ({ id, name, type: 'group' }));
    this.id = id;
    this.name = name ?? null;
    this.type = 'group';
    this.me = me;
    this.#push = pushOf(link, this.#space);
  }

  /**
   * @param {string} name
   * @param {{ version?: string }} [options]
   */
  map(name, options) { return this.#space.map(name, options); }

  /** @param {SpaceTransaction} transaction */
  transact(transaction) { return this.#space.transact(transaction); }

  /** @param {SpaceTransaction} transaction */
  async whyRefused(transaction) { return (await this.#space.check(transaction)).reason; }

  read() { return this.#space.values(); }
  readFinal() { return this.#space.ask('group.readFinal'); }

  /**
   * @param {string} map
   * @param {string} key
   */
  isFinal(map, key) { return this.#space.ask('ruled.isFinal', { member: map, key }); }

  /** @param {string} entry */
  whenFinal(entry) { return this.#space.whenFinal(entry); }

  /** @param {string} entry */
  explain(entry) { return this.#space.explain(entry); }

  review() { return this.#space.review(); }

  /** @param {WatchOptions} [options] */
  watchReview(options) { return this.#watch('any', () => this.review(), options?.signal); }

  /** @param {string} entry */
  retry(entry) { return this.#space.retry(entry); }

  /** @param {string} entry */
  async dismiss(entry) { await this.#space.dismiss(entry); }

  rules() { return this.#space.rules(); }

  /** @param {unknown} rules */
  hasRules(rules) { return this.#space.hasRules(rules); }

  /**
   * @param {unknown} rules
   * @param {{ key?: string }} [options]
   */
  setRules(rules, options) { return this.#space.setRules(rules, options); }

  /** @param {{ names?: boolean }} [options] */
  async members(options) { return this.#space.ask('members.all', { withoutNames: knownOptions(options, ['names']).names === false }); }

  roster() { return this.#space.ask('group.roster'); }

  /** @param {{ right?: string }} [options] */
  invite(options) { return this.#space.ask('members.invite', options); }

  links() { return this.#space.links(); }

  /** @param {string} link */
  async closeLink(link) { await this.#space.closeLink(link); }

  /**
   * @param {string} person
   * @param {string} right
   * @param {{ words?: string }} [options]
   */
  async setRight(person, right, options) { await this.#space.ask('group.setRight', { person, right, words: options?.words }); }

  /**
   * @param {string} person
   * @param {{ words?: string }} [options]
   */
  async remove(person, options) { await this.#space.ask('group.remove', { person, words: options?.words }); }

  forget() { return this.#space.ask('group.forget'); }

  /** @param {{ sealer?: string, words?: string }} [options] */
  async takeOver(options) { await this.#space.ask('group.takeOver', knownOptions(options, ['sealer', 'words'])); }

  /** @param {{ doubts: string[] }} seen */
  async endDoubts(seen) { await this.#space.ask('group.endDoubts', { doubts: seen?.doubts }); }

  /** @param {{ lose?: boolean }} [options] */
  async reload(options) { await this.#space.ask('group.reload', knownOptions(options, ['lose'])); }

  /** @param {{ title?: string, text?: string, url?: string }} [options] */
  async notify(options) {
    const { title = document.title, text = 'There is something new.', url = location.pathname } = knownOptions(options, ['title', 'text', 'url']);
    const address = new URL(String(url), location.href);
    if (address.origin !== location.origin) throw new HhsError('InvalidOperation', "'url' is to be an address of this site");
    return this.#push.turnOn({ title: String(title), text: String(text), url: address.href });
  }

  stopNotifying() { return this.#push.turnOff(); }

  notifications() { return this.#push.state(); }

  get presence() { return this.#space.presence; }

  status() { return this.#space.ask('group.status'); }

  /** @param {WatchOptions} [options] */
  watchStatus(options) { return this.#watch('groupStatus', message => message.status, options?.signal); }

  /** @param {(state: object) => void} report */
  onSync(report) { return this.#space.onSync(report); }

  /**
   * @param {string} key
   * @param {(generation: number | null) => unknown} draw
   */
  storeScreen(key, draw) { return storeScreen(this.#link, this.id, key, draw); }

  whenSynced() { return this.#space.whenSynced(); }

  async whenHere() {
    await this.#space.whenHere();
    return this;
  }

  // The hooks follow a group by the next two members, as they do any object.

  get place() { return this.#space.place; }

  /**
   * @param {object} from
   * @param {AbortSignal} [signal]
   * @param {string} [as]
   */
  told(from, signal, as) { return this.#space.told(from, signal, as); }

  /**
   * Yields each value that differs from the one before. A tab that takes over the store repeats the last message.
   * @param {string} as
   * @param {(message: any) => unknown} read
   * @param {AbortSignal} [signal]
   */
  async *#watch(as, read, signal) {
    let shown;
    for await (const [message, feed] of this.told({ all: true }, signal, as)) {
      if (feed.length > 0) continue;
      const value = await read(message), text = JSON.stringify(value);
      if (signal?.aborted) return;
      if (text !== shown) yield value;
      shown = text;
    }
  }
}

/**
 * Returns the options of `hhs.group` as the peer takes them.
 * @param {unknown} options
 */
export function groupArguments(options) {
  const { rules, sealer, invitation } = knownOptions(options, ['rules', 'sealer', 'invitation']);
  return { rules: rules === undefined || rules === null ? undefined : textOf(rules), sealer, invitation };
}

/**
 * Returns the options of a call, and refuses any other. A misspelled `sealer` would make this page the sealer.
 * @param {unknown} options
 * @param {string[]} names
 */
export function knownOptions(options, names) {
  const given = /** @type {Record<string, unknown>} */ (options ?? {});
  if (Object.prototype.toString.call(given) !== '[object Object]') {
    throw new HhsError('InvalidOperation', `the options are to be an object, such as { ${names[0]} }`);
  }
  const unknown = Object.keys(given).find(name => !names.includes(name));
  if (unknown === undefined) return given;
  const known = new Intl.ListFormat('en-GB').format(names.map(name => `'${name}'`));
  throw new HhsError('InvalidOperation', `'${unknown}' is not an option of a group, which has ${known}`);
}
