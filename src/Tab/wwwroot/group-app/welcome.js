// The ways into a group: found one, join by a link, or add a device with the recovery phrase.
import { button, copyable, field, folded, form, notice } from './controls.js';
import { addThisDevice } from './devices.js';
import { h } from './dom.js';
import { redraw, show } from './drawing.js';
import { messageOf, showError } from './errors.js';
import { groupIdOf, invitationIn } from './invitations.js';
import { nameField, setName } from './names.js';
import { phraseField } from './phrase.js';
import { confirmIfPermanent, fetchRules } from './rules-file.js';
import { StoredGroups } from './stored-groups.js';
import { clearWaitWarnings, deviceTroubles } from './troubles.js';

/** @import { Hhs, HhsError, Space } from '../hhs.js' */
/** @import { App } from './start.js' */

/** No event reports the progress of a join, which may also run in the background or in another tab. */
const PollMs = 1000;

export const isWelcomeAddress = () => location.hash === '#welcome' || location.hash.startsWith('#join=');

/**
 * Opens the group of the page's link, or else the last one. If this browser lacks it, the first screen is shown.
 * @param {Hhs} hhs
 * @param {App} app
 * @returns {Promise<Space>}
 */
export async function enter(hhs, app) {
  const groups = new StoredGroups(hhs, app.name);
  const invitation = invitationIn(location.hash);
  const id = isWelcomeAddress() ? invitation && groupIdOf(invitation) : (await groups.ids())[0];
  const stored = id ? await groups.open(id) : null;
  const space = stored ?? await showWelcome(groups, app);
  groups.remember(space);
  if (isWelcomeAddress()) history.replaceState(null, '', location.pathname);   // an invitation is a secret
  return space;
}

/**
 * @param {StoredGroups} groups
 * @param {App} app
 * @returns {Promise<Space>}
 */
async function showWelcome(groups, app) {
  const timer = setInterval(redraw, PollMs);
  const space = await new Promise(resolve => new Welcome(groups, app, resolve).show());
  clearInterval(timer);
  return space;
}

/** @param {string} words */
const lettersOf = words => words.toLowerCase().replace(/[^a-z]/g, '');

/** The first screen. */
class Welcome {
  #isLoading = false;
  #ownerCard = '';
  /** @type {{ invitation: string, hash: string } | null} A pasted link stays out of the browser's history. It counts until the address changes. */
  #pasted = null;
  #refused = { invitation: '', reason: '' };

  /**
   * @param {StoredGroups} groups
   * @param {App} app
   * @param {(space: Space) => void} onEntered
   */
  constructor(groups, app, onEntered) {
    this.hhs = groups.hhs;
    this.groups = groups;
    this.app = app;
    this.onEntered = onEntered;
  }

  show() { show(() => this.#draw()); }

  get #invitation() { return this.#pasted?.hash === location.hash ? this.#pasted.invitation : invitationIn(location.hash); }

  #draw() {
    return h('div', {}, h('main.welcome', {},
      h('h1', {}, this.app.title),
      h('p', {}, this.app.about),
      deviceTroubles(this.hhs),
      this.#isLoading && this.#progress(),
      h('div', { hidden: this.#isLoading }, h('section', {}, !this.#isLoading && this.#storedGroups(), this.#choices()))));
  }

  #choices() {
    const invitation = this.#invitation;
    if (!invitation && !location.hash.startsWith('#join=')) return [this.#existingGroupCard(), this.#newGroupCard()];
    if (invitation && invitation !== this.#refused.invitation) return [this.#invitedCard(invitation)];
    const reason = invitation ? this.#refused.reason : 'It is incomplete.';
    return [notice('This link does not work', h('p', {}, 'Ask a manager for a new one.'), h('small', {}, reason)), this.#existingGroupCard()];
  }

  /**
   * Neither choice is the default, because a member who joins again becomes a second person, with a second vote.
   * @param {string} invitation
   */
  #invitedCard(invitation) {
    return h('article', { 'data-key': 'invited' },
      h('h2', {}, 'You are invited'),
      h('p', {}, 'Are you a member already? Then add this device, or you would count as two people.'),
      this.#deviceChoice(),
      folded('I am new here', form('Join the group', ({ name }) => this.#join(invitation, name), nameField())));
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
      h('small', {}, 'This also replaces a lost device. If the phrase is lost too, join as a new member, and have a manager remove the old one.'));
  }

  #newGroupCard() {
    const showCard = async () => { this.#ownerCard = await this.hhs.ownerCard(); };
    const owners = h('details', {},
      h('summary', {}, 'With a second owner'),
      h('p.hint', {}, 'A second owner keeps the group going without you, and cannot be added or removed later. '
        + 'She sends you her owner card from this screen, and then opens your invitation in the same browser.'),
      h('div.row', {}, field('textarea', 'owners', 'The other owners’ cards', { required: false })),
      this.#ownerCard ? copyable('Your owner card', this.#ownerCard) : button('Show my owner card', showCard));
    return h('article', { 'data-key': 'new' },
      h('h2', {}, 'Start a new group'),
      form('Found a group', values => this.#found(values), nameField(), owners));
  }

  async #storedGroups() {
    const spaces = await Promise.all((await this.groups.ids()).map(id => this.groups.open(id)));
    const rows = spaces.filter(space => space !== null).map(async space => {
      const people = /** @type {Map<string, any>} */ (await space.map('People').find({ orderBy: 'name', take: 5 }));
      const names = [...people.values()].map(({ name }) => name).filter(name => typeof name === 'string');
      return h('div.row', { 'data-key': space.id },
        h('div.grow', {}, names.join(', '), h('small', {}, space.id.slice(0, 6))),
        button('Open', () => this.onEntered(space)));
    });
    return rows.length > 0 && h('article', { 'data-key': 'stored' }, h('h2', {}, 'Your groups in this browser'), rows);
  }

  /** A relay does not announce the total. */
  async #progress() {
    const entries = (await this.hhs.objects()).reduce((sum, object) => sum + object.entries, 0);
    return h('article', { 'data-key': 'progress' },
      h('p', { role: 'status' }, `Loading the group. Changes so far: ${entries.toLocaleString('en')}`),
      button('Stop waiting', () => location.replace(location.pathname)));
  }

  /** @param {string} link */
  async #openLink(link) {
    const invitation = invitationIn(link);
    if (!invitation) throw new Error('That is no invitation link. Paste all of it.');
    const stored = await this.groups.open(groupIdOf(invitation));
    if (stored) this.onEntered(stored);
    else this.#pasted = { invitation, hash: location.hash };
  }

  /** @param {Record<string, string>} values */
  async #found({ name, owners }) {
    const rules = await fetchRules();
    if (rules === null) throw new Error('Founding a group needs a connection to the site.');
    if (!confirmIfPermanent(rules)) return;
    const cards = owners ? owners.split(/(?=hhs-owner:)/) : [];
    await this.#enterAs(name, await this.hhs.space(await this.groups.freeName(), { rules, owners: cards }));
  }

  /**
   * @param {string} invitation
   * @param {string} name
   */
  async #join(invitation, name) {
    try {
      await this.#load(async () => this.#enterAs(name, await this.hhs.space(this.app.name, { invitation, private: true })));
    } catch (failure) {
      if (!['InvalidOperation', 'Declined'].includes(/** @type {HhsError} */ (failure).code)) throw failure;
      this.#refused = { invitation, reason: messageOf(failure) };
    }
  }

  /** @param {string} words */
  async #addDevice(words) {
    const stored = await this.hhs.words();
    if (stored && lettersOf(stored) !== lettersOf(words) && (await this.groups.ids()).length > 0) {
      throw new Error('This browser has a group under another recovery phrase. First open that group, and write its phrase down or sign out.');
    }
    await this.#load(async () => {
      const ids = await addThisDevice(this.hhs, words);
      const invitation = this.#invitation;
      const id = ids.find(one => !invitation || one === groupIdOf(invitation));
      if (!id) throw new Error('The group was not found with this phrase. Check the connection, open the app on your other device, and try again.');
      const object = await this.hhs.open(id);
      this.onEntered(/** @type {Space} */ (await object.whenHere()));
    });
  }

  /**
   * The visitor is a member even if the rules refuse the name. The page then asks for another.
   * @param {string} name
   * @param {Space} space
   */
  async #enterAs(name, space) {
    await setName(space, name).catch(showError);
    this.onEntered(space);
  }

  /** @param {() => Promise<void>} work */
  async #load(work) {
    this.#isLoading = true;
    this.show();
    try {
      await work();
    } finally {
      this.#isLoading = false;
      clearWaitWarnings();
    }
  }
}
