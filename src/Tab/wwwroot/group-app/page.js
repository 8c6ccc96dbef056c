// The frame around the screens: the connection, the tabs, and the notices.
import { describeThisDevice } from './devices.js';
import { guarded, h } from './dom.js';
import { afterDrawing } from './drawing.js';
import { erasureNotice } from './erasure.js';
import { groupTroubles } from './group-troubles.js';
import { closedLinkNotice } from './invitations.js';
import { keepFiles } from './kept-files.js';
import { members } from './members.js';
import { moveNotice } from './moving.js';
import { nameNotice } from './names.js';
import { readNews } from './news.js';
import { phraseNotice } from './phrase.js';
import { review } from './review.js';
import { rulesNotice } from './rules.js';
import { refusedSubmissionNotices } from './sending.js';
import { settings } from './settings.js';
import { hashOf } from './stored-page.js';
import { strayDraftNotices } from './stray-drafts.js';
import { deviceTroubles } from './troubles.js';
import { upgradeNotice } from './upgrade.js';

/** @import { Child } from './dom.js' */
/** @import { Group } from './group.js' */
/** @import { App } from './start.js' */

const notices = [
  refusedSubmissionNotices, strayDraftNotices,
  moveNotice, groupTroubles, erasureNotice, closedLinkNotice, upgradeNotice, rulesNotice, nameNotice, phraseNotice, review,
];

/**
 * @param {Group} group
 * @param {App} app
 */
export async function page(group, app) {
  await keepUp(group, app);
  afterDrawing(() => {
    Promise.all([describeThisDevice(group.hhs), keepFiles(group)]).catch(console.warn);
  });
  const tabs = Object.entries({ ...app.screens, Members: members, Settings: settings })
    .map(([title, screen]) => ({ title, screen, hash: hashOf(title) }));
  const shown = tabs.find(tab => tab.hash === location.hash) ?? tabs[0];
  const counts = await readNews(group, app.news ?? {}, shown.title);

  /** @type {(part: (group: Group, app: App) => Child) => Child} An owner can still adopt rules or remove a member if another part fails. */
  const draw = part => guarded(() => part(group, app));

  const isAppScreen = shown.screen !== members && shown.screen !== settings;
  return h('div', {},
    header(group, app),
    h('nav', {}, tabs.map(tab => h('a', { href: tab.hash, 'aria-current': tab === shown && 'page', 'data-count': counts[tab.title] || null }, tab.title))),
    h('main', { 'data-key': shown.hash },
      guarded(() => deviceTroubles(group.hhs)),
      ...notices.map(draw),
      h('div.screen', { 'data-drafts': isAppScreen && group.space.id }, draw(shown.screen))));
}

/**
 * The next drawing tries again after a failure, such as a write that lost against another tab's.
 * @param {Group} group
 * @param {App} app
 */
async function keepUp(group, app) {
  try {
    await app.upkeep?.(group);
  } catch (failure) {
    console.error(failure);
  }
}

/**
 * @param {Group} group
 * @param {App} app
 */
function header(group, app) {
  return h('header', {}, h('div.row', {}, h('h1.grow', {}, app.title), h('div.state', { role: 'status' }, state(group)), group.avatar(group.me)));
}

/**
 * Nothing shows while all is well. A screen reader still announces that the connection is back.
 * @param {Group} group
 */
function state({ isOnline, isConnecting, access, status: { unsent, unsealed } }) {
  if (isConnecting) return 'Connecting…';
  const backlog = unsent > 0 ? `${unsent} not sent` : unsealed > 0 && `${unsealed} waiting`;
  return [
    isOnline ? h('span.spoken', {}, 'Online') : h('span.offline', {}, 'Offline'),
    access !== 'ended' && backlog && h('span.backlog', {}, backlog),
  ];
}
