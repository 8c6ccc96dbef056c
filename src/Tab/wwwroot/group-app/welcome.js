// The ways into a group: found one, join by a link, or add a device with the recovery phrase.
import { button, field, folded, form, notice } from './controls.js';
import { h } from './dom.js';
import { redraw, show } from './drawing.js';
import { showError } from './errors.js';
import { groupIdOf, invitationIn, invitationsIn } from './invitations.js';
import { Incomplete, join, LinkRefusal } from './joining.js';
import { nameField, setName } from './names.js';
import { admitThisDevice, askOperator, mayFound, useOperatorLink } from './operator.js';
import { phraseField } from './phrase.js';
import { compareNames } from './queries.js';
import { confirmIfPermanent, fetchRules } from './rules-file.js';
import { relay } from './site.js';
import { lastGroupId, StoredGroups } from './stored-groups.js';
import { clearWaitWarnings, deviceTroubles } from './troubles.js';

/** @import { Group, Hhs } from '../hhs.js' */
/** @import { App } from './start.js' */

/** No event reports the progress of a join, which may also run in the background or in another tab. */
const PollMs = 1000;
const NamesShown = 5;

export const isWelcomeAddress = () => location.hash === '#welcome' || location.hash.startsWith('#join=');

/**
 * The id of the group that `enter` will probably open, or null if the visitor gets the first screen. It needs no runtime.
 * @param {string} appName
 */
export function expectedGroupId(appName) {
  const id = lastGroupId(appName);
  if (!isWelcomeAddress()) return id;
  const invitation = invitationIn(location.hash);
  return invitation && groupIdOf(invitation) === id ? id : null;
}

/**
 * Opens the group of the page's link, or else the last one. A newcomer gets the first screen at once, while the runtime starts.
 * @param {Hhs | Promise<Hhs>} opening
 * @param {App} app
 * @returns {Promise<Group>}
 */
export async function enter(opening, app) {
  const starting = Promise.resolve(opening).then(hhs => new StoredGroups(hhs, app.name));
  const welcome = new Welcome(starting, app);
  if (expectedGroupId(app.name) === null) welcome.show();
  const groups = await starting;
  useOperatorLink(groups.hhs);
  const stored = isWelcomeAddress() ? await invitedGroup(groups, invitationIn(location.hash)) : await groups.last();
  const group = stored && !welcome.isBusy ? stored : await welcome.whenEntered(groups);
  groups.remember(group);
  if (isWelcomeAddress()) history.replaceState(null, '', location.pathname);   // an invitation is a secret
  return group;
}

/**
 * The stored group of an invitation, unless the visitor needs the invitation to come back.
 * @param {StoredGroups} groups
 * @param {string | null} invitation
 */
async function invitedGroup(groups, invitation) {
  const group = invitation ? await groups.open(groupIdOf(invitation)) : null;
  return group && !['none', 'ended'].includes((await group.status()).access) ? group : null;
}

/** @param {string} words */
const lettersOf = words => words.toLowerCase().replace(/[^a-z]/g, '');

/** The first screen. Its forms work before the runtime has started, and wait for it. */
class Welcome {
  /** @type {StoredGroups | null} Null until the runtime has started. */
  #groups = null;
  /** The text of the work that hides the forms, if any. */
  #work = '';
  /** @type {{ link: string, hash: string } | null} A pasted link stays out of the browser's history. It counts until the address changes. */
  #pasted = null;
  #refused = { invitation: '', reason: '' };
  /** @type {boolean | null} */
  #mayFound = null;
  /** @type {(group: Group) => void} */
  #onEntered = () => {};
  /** @type {Promise<Group>} */
  #entered = new Promise(resolve => { this.#onEntered = resolve; });
  #starting;
  #app;

  /**
   * @param {Promise<StoredGroups>} starting
   * @param {App} app
   */
  constructor(starting, app) {
    this.#starting = starting;
    this.#app = app;
  }

  get isBusy() { return this.#work !== ''; }

  show() { show(() => this.#draw()); }

  /** @param {StoredGroups} groups */
  async whenEntered(groups) {
    this.#groups = groups;
    this.show();
    const timer = setInterval(redraw, PollMs);
    const group = await this.#entered;
    clearInterval(timer);
    return group;
  }

  get #link() { return this.#pasted?.hash === location.hash ? this.#pasted.link : location.hash; }
  get #invitation() { return invitationIn(this.#link); }

  // The stored groups come last, so that their arrival does not move a field in which the visitor types.
  #draw() {
    const groups = this.#groups;
    return h('div', {}, h('main.welcome', {},
      h('h1', {}, this.#app.title),
      h('p', {}, this.#app.about),
      groups && deviceTroubles(groups.hhs),
      this.isBusy && this.#progress(),
      h('div', { hidden: this.isBusy }, h('section', {}, this.#choices(), groups && !this.isBusy && this.#storedGroups(groups)))));
  }

  #choices() {
    const invitation = this.#invitation;
    if (!invitation && !location.hash.startsWith('#join=')) return [this.#existingGroupCard(), this.#newGroupCard()];
    if (invitation && invitation !== this.#refused.invitation) return [this.#invitedCard(invitation)];
    return [notice('This link does not work', h('p', {}, invitation ? this.#refused.reason : Incomplete)), this.#existingGroupCard()];
  }

  /**
   * A member who joins again becomes a second person, with a second vote, so the other way stands beside the form.
   * @param {string} invitation
   */
  #invitedCard(invitation) {
    return h('article', { 'data-key': 'invited' },
      h('h2', {}, 'You are invited'),
      form('Join the group', ({ name }) => this.#join(invitation, name), nameField()),
      h('p.hint', {}, 'Are you a member already? Then add this device instead, or you would count as two people.'),
      this.#deviceChoice());
  }

  #existingGroupCard() {
    return h('article', { 'data-key': 'existing' },
      h('h2', {}, 'Join your group'),
      form('Open the link', ({ link }) => this.#openLink(link), field('input', 'link', 'Invitation link')),
      this.#deviceChoice());
  }

  #deviceChoice() {
    return folded('I am a member on another device',
      form('Add this device', ({ words }) => this.#addDevice(words), phraseField()),
      h('small', {}, 'If the other device is lost, remove it afterwards under Settings. If the phrase is lost too, join as a new member, and tell a manager.'));
  }

  // The screen does not wait for the site's answer, because the network may be silent.
  #newGroupCard() {
    mayFound().then(isAllowed => {
      if (isAllowed !== this.#mayFound) redraw();
      this.#mayFound = isAllowed;
    });
    if (this.#mayFound === null) return null;
    if (!this.#mayFound) return askOperator();
    return h('article', { 'data-key': 'new' },
      h('h2', {}, 'Start a new group'),
      form('Found a group', ({ name }) => this.#found(name), nameField()));
  }

  /**
   * A group has no title of its own, so its members' names tell it from others.
   * @param {StoredGroups} groups
   */
  async #storedGroups(groups) {
    const lastId = lastGroupId(groups.name);
    const rows = (await groups.all()).map(async group => {
      const { access } = await group.status();
      const people = /** @type {Map<string, any>} */ (await group.map('People').all());
      const names = [...people.values()].map(({ name }) => name).filter(name => typeof name === 'string').sort(compareNames).slice(0, NamesShown);
      const details = [group.id === lastId && 'opened last', access === 'ended' && 'you are no longer in it'];
      return h('div.row', { 'data-key': group.id },
        h('div.grow', {}, names.join(', ') || 'A group', h('small', {}, details.filter(Boolean).join(' · '))),
        button('Open', () => this.#onEntered(group)));
    });
    return rows.length > 0 && h('article', { 'data-key': 'stored' }, h('h2', {}, 'Your groups in this browser'), rows);
  }

  #progress() {
    return h('article', { 'data-key': 'progress' },
      h('p', { role: 'status' }, this.#work),
      this.#progressHint(),
      button('Stop waiting', () => location.replace(location.pathname)));
  }

  async #progressHint() {
    if (await this.#groups?.awaitsSealer()) {
      clearWaitWarnings();
      return h('p', {}, 'The server was restored or has crashed, and is checking for lost changes. You come in when that is done, in three days at most. ',
        'You can close this page, and open it again later. The person who runs the site can end the wait.');
    }
    const advice = this.#invitation && ' If it does not end, the link may be too old: ask a manager for a new one.';
    return h('p.hint', {}, 'The first time can take a minute.', advice);
  }

  /** @param {string} link */
  async #openLink(link) {
    const invitation = invitationIn(link);
    if (!invitation) throw new Error('That is no invitation link. Paste all of it.');
    const stored = this.#groups && await invitedGroup(this.#groups, invitation);
    if (stored) this.#onEntered(stored);
    else this.#pasted = { link, hash: location.hash };
  }

  /** @param {string} name */
  #found(name) {
    return this.#run('Starting the group…', async groups => {
      const rules = await fetchRules();
      if (rules === null) throw new Error('Founding a group needs a connection to the site.');
      if (!confirmIfPermanent(rules)) return;
      await admitThisDevice(groups.hhs);
      await this.#enterAs(name, await groups.hhs.group(await groups.freeName(), { rules, sealer: relay }));
    });
  }

  /**
   * @param {string} invitation
   * @param {string} name
   */
  async #join(invitation, name) {
    const readings = invitationsIn(this.#link);
    try {
      await this.#run('Joining the group…', async groups => {
        const stored = await invitedGroup(groups, invitation);
        if (stored) this.#onEntered(stored);
        else await this.#enterAs(name, await join(groups, readings));
      });
    } catch (failure) {
      if (!(failure instanceof LinkRefusal)) throw failure;
      this.#refused = { invitation, reason: failure.message };
    }
  }

  /** @param {string} words */
  #addDevice(words) {
    return this.#run('Looking for your group…', async groups => {
      const stored = await groups.hhs.words();
      if (stored && lettersOf(stored) !== lettersOf(words) && (await groups.all()).length > 0) {
        throw new Error('This browser has a group under another recovery phrase. First open that group, and save its phrase or sign out.');
      }
      const ids = await groups.hhs.addDevice(words);
      const invitation = this.#invitation;
      const id = ids.find(one => !invitation || one === groupIdOf(invitation));
      if (id) await (await groups.hhs.open(id)).whenHere();
      const group = id && await groups.open(id);
      if (!group) throw new Error('The group was not found with this phrase. Check the connection, open the app on your other device, and try again.');
      this.#onEntered(group);
    });
  }

  /**
   * The visitor is a member even if the rules refuse the name. The page then asks for another.
   * @param {string} name
   * @param {Group} group
   */
  async #enterAs(name, group) {
    await setName(group, name).catch(showError);
    this.#onEntered(group);
  }

  /**
   * Hides the forms, which keep their entries, and does the work once the runtime has started.
   * @param {string} text
   * @param {(groups: StoredGroups) => Promise<void>} work
   */
  async #run(text, work) {
    this.#work = text;
    this.show();
    try {
      await work(await this.#starting);
    } finally {
      this.#work = '';
      clearWaitWarnings();
    }
  }
}
