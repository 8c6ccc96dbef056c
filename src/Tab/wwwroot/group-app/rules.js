// A group keeps its rules until an owner adopts the site's new ones.
import { button, folded, notice } from './controls.js';
import { h } from './dom.js';
import { redraw } from './drawing.js';
import { messageOf } from './errors.js';
import { confirmIfPermanent, differences, fetchRules, isPermanent } from './rules-file.js';

/** @import { Group } from './group.js' */

/** @type {{ state?: string, newRules?: string, mistake?: string }} The latest comparison with the site's file. */
let comparison = {};
let isPostponed = false;

/** @param {Group} group */
export function rulesNotice(group) {
  if (!group.canWrite || isPostponed) return null;
  compareIfOutdated(group);
  const { newRules, mistake } = comparison;
  if (mistake && group.isOwner) {
    return notice('rules.json has a mistake', h('pre', {}, mistake), h('p', {}, 'Correct the file, and reload. The group keeps its rules meanwhile.'));
  }
  if (!newRules) return null;
  const postpone = button('Not now', () => { isPostponed = true; });
  const title = 'This site has new rules';
  if (!group.isOwner) return notice(title, h('small', {}, 'New features may not work until an owner has adopted them.'), postpone);
  if (isPermanent(group.rules)) {
    return notice(title,
      h('p', {}, 'This group cannot adopt them, because its own rules have no "amend".'),
      h('div.actions', {}, h('a', { href: '#welcome' }, 'Found another group'), postpone));
  }
  const adopt = () => confirmIfPermanent(newRules) && group.space.setRules(newRules);
  return notice(title,
    h('p', {}, 'They apply once you adopt them for the group.'),
    folded('Show the differences', h('pre', {}, differences(group.rules, newRules).join('\n\n'))),
    h('div.actions', {}, button('Adopt these rules', adopt, 'button'), postpone));
}

/**
 * Fetches the file again after each amendment, or a page that has long been open would offer the former rules.
 * The page does not wait for it, because the network may be silent.
 * @param {Group} group
 */
async function compareIfOutdated(group) {
  const state = `${group.isOnline} ${group.rules}`;
  if (comparison.state === state) return;
  comparison = { state };
  const result = comparison;
  try {
    const text = await fetchRules();
    if (text === null || await group.space.hasRules(text)) return;
    result.newRules = text;
  } catch (failure) {
    result.mistake = messageOf(failure);
  }
  redraw();
}
