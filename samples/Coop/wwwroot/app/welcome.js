// The ways into a co-op: found one, join by a link, or add a device with the recovery phrase.
import { field, folded, form } from './controls.js';
import { h, patch } from './dom.js';

/** @import { Hhs, Space } from '../hhs.js' */

/**
 * Opens this browser's co-op. Without one, it waits until the visitor has founded or joined one.
 * @param {Hhs} hhs
 * @param {HTMLElement} root
 * @returns {Promise<Space>}
 */
export async function enter(hhs, root) {
  const known = (await hhs.objects()).find(({ id }) => id === localStorage.getItem('coop'));
  const space = known ? /** @type {Space} */ (await hhs.open(known.id)) : await welcome(hhs, root);
  localStorage.setItem('coop', space.id);
  if (invitation()) history.replaceState(null, '', location.pathname);   // an invitation is a secret
  return space;
}

const invitation = () => location.hash.match(/^#join=(.+)/)?.[1];

/**
 * @param {Hhs} hhs
 * @param {HTMLElement} root
 * @returns {Promise<Space>}
 */
async function welcome(hhs, root) {
  const { promise, resolve } = Promise.withResolvers();
  let progress = '';

  /**
   * Shows how much has arrived, until the first sync has ended. A relay does not announce the total.
   * @template T
   * @param {Promise<T>} syncing
   */
  async function withProgress(syncing) {
    const ended = syncing.then(() => true, () => true);
    do {
      const entries = (await hhs.objects()).reduce((sum, object) => sum + object.entries, 0);
      progress = `Loading the co-op. Changes so far: ${entries.toLocaleString('en')}`;
      await draw();
    } while (!await Promise.race([ended, new Promise(next => setTimeout(next, 500))]));
    progress = '';
    await draw();
    return syncing;
  }

  /** @param {Record<string, string>} values */
  async function foundOrJoin({ name }) {
    const link = invitation();
    const space = link
      ? await withProgress(hhs.space('coop', { invitation: link }))
      : await hhs.space('coop', { rules: await (await fetch('rules.json')).text() });
    await space.map('People').put(await space.author(), { name });
    resolve(space);
  }

  /** @param {Record<string, string>} values */
  async function addDevice({ words }) {
    const [id] = await withProgress(hhs.addDevice(words));
    if (!id) throw new Error('The relay has no co-op for this recovery phrase.');
    resolve(await hhs.open(id));
  }

  const draw = async () => patch(root, await h('div', {}, h('main.welcome', {},
    h('h1', {}, 'Our co-op'),
    h('p', {}, 'A forum, polls, a tool library and a time bank. Only members can read them, and every member’s device enforces the rules.'),
    h('article', {}, form(invitation() ? 'Join the co-op' : 'Found a co-op', foundOrJoin, field('input', 'name', 'Your name', { maxlength: 40 }))),
    h('p.hint', { role: 'status' }, progress),
    folded('I am a member on another device', form('Add this device', addDevice, field('textarea', 'words', 'Your recovery phrase'))))));

  addEventListener('hashchange', draw);
  await draw();
  return promise.finally(() => removeEventListener('hashchange', draw));
}
