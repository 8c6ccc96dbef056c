// A group keeps its rules until an owner adopts the site's new ones. A page keeps its own until it is reloaded.
import { button, folded, notice } from './controls.js';
import { h } from './dom.js';
import { reloadNewest } from './release.js';
import { confirmIfPermanent, differences, isPermanent } from './rules-file.js';
import { rulesMatch } from './rules-match.js';

/** @import { Group } from './group.js' */

let isPostponed = false;

/** @param {Group} group */
export function rulesNotice(group) {
  if (group.access === 'ended') return null;
  const { behind, newRules, mistake } = rulesMatch(group);
  if (behind === 'page') {
    return notice('There is a new version of this app',
      h('p', {}, 'Reload before you write more. Text that you have typed stays.'),
      button('Reload', reloadNewest, 'button'));
  }
  if (mistake && group.isOwner) {
    return notice('rules.json has a mistake', h('pre', {}, mistake), h('p', {}, 'Correct the file, and reload. The group keeps its rules meanwhile.'));
  }
  return newRules && group.canWrite && !isPostponed ? adoptionNotice(group, newRules) : null;
}

/**
 * @param {Group} group
 * @param {string} newRules
 */
function adoptionNotice(group, newRules) {
  const postpone = button('Not now', () => { isPostponed = true; });
  const title = 'This site has new rules';
  if (!group.isOwner) return notice(title, h('small', {}, 'New features may not work until an owner has adopted them.'), postpone);
  if (isPermanent(group.rules)) {
    return notice(title,
      h('p', {}, 'This group cannot adopt them, because its own rules have no "amend".'),
      h('div.actions', {}, h('a.quiet', { href: '#welcome' }, 'Found another group'), postpone));
  }
  const adopt = () => confirmIfPermanent(newRules) && group.space.setRules(newRules);
  return notice(title,
    h('p', {}, 'They apply once you adopt them for the group.'),
    group.status.format < 2 && h('p.hint', {}, 'If they need the new format, first update the group’s format under Settings.'),
    folded('Show the differences', h('pre', {}, differences(group.rules, newRules).join('\n\n'))),
    h('div.actions', {}, button('Adopt these rules', adopt, 'button'), postpone));
}
