import { h } from '../group-app.js';

/**
 * A role of the app's own is an item under the member's id.
 * @param {import('../group-app.js').Group} group
 * @param {string} person
 */
export async function moderatorActions(group, person) {
  if (!await group.map('Moderators').get(person)) return group.action('Make moderator', [['Moderators', 'put', person, {}]]);
  return [h('span.badge', {}, 'moderator'), group.action('Dismiss as moderator', [['Moderators', 'delete', person]], 'button.quiet')];
}
