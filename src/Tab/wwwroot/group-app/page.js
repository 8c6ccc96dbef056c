// The frame around the screens: the connection, the tabs, and the notices.
import { notice } from './controls.js';
import { lostDeviceNotice } from './devices.js';
import { h } from './dom.js';
import { messageOf } from './errors.js';
import { decisionNotice, members } from './members.js';
import { nameNotice } from './names.js';
import { phraseNotice } from './phrase.js';
import { review } from './review.js';
import { rulesNotice } from './rules.js';
import { noSealerNotice, sealingStatus } from './sealing.js';
import { settings } from './settings.js';
import { deviceTroubles, groupTroubles } from './troubles.js';

/** @import { Child } from './dom.js' */
/** @import { Group } from './group.js' */
/** @import { App } from './start.js' */

const notices = [groupTroubles, noSealerNotice, lostDeviceNotice, decisionNotice, rulesNotice, nameNotice, phraseNotice, review];

/**
 * @param {Group} group
 * @param {App} app
 */
export function page(group, app) {
  const tabs = Object.entries({ ...app.screens, Members: members, Settings: settings })
    .map(([title, screen]) => ({ title, screen, hash: `#${encodeURIComponent(title.toLowerCase())}` }));
  const shown = tabs.find(tab => tab.hash === location.hash) ?? tabs[0];

  /**
   * A part that fails leaves the others in place, so that an owner can still adopt rules or remove a member.
   * @param {(group: Group, app: App) => Child} part
   */
  async function draw(part) {
    try {
      return [...(await h('div', {}, part(group, app))).childNodes];
    } catch (failure) {
      console.error(failure);
      return notice('This part of the page has failed', h('p', {}, messageOf(failure)));
    }
  }

  const isAppScreen = shown.screen !== members && shown.screen !== settings;
  return h('div', {},
    header(group, app),
    h('nav', {}, tabs.map(tab => h('a', { href: tab.hash, 'aria-current': tab === shown && 'page' }, tab.title))),
    h('main', { 'data-key': shown.hash },
      deviceTroubles(group.hhs),
      ...notices.map(draw),
      h('div.screen', { 'data-drafts': isAppScreen && group.space.id }, draw(shown.screen))));
}

/**
 * @param {Group} group
 * @param {App} app
 */
function header(group, app) {
  const connection = group.isOnline ? h('span.online', {}, 'Online') : h('span.offline', {}, 'Offline');
  return h('header', {},
    h('div.row', {}, h('h1.grow', {}, app.title), h('span', { role: 'status' }, connection), group.avatar(group.me)),
    group.access !== 'ended' && h('small', {}, sealingStatus(group)));
}
