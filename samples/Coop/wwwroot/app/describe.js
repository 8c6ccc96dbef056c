/** @import { Group, Operation } from '../group-app.js' */

/**
 * Describes a rolled-back transaction by its first operation.
 * @param {Group} group
 * @param {Operation} operation
 */
export async function describe(group, [map, action, key, value]) {
  const item = /** @type {any} */ (value);
  if (map === 'Loans') {
    const tool = (await group.map('Tools').get(key))?.name ?? 'a tool';
    if (action === 'put') return { title: `Your loan: ${tool}` };
    return { title: `Your return: ${tool}`, reason: 'Your return came too late, and has changed nothing.', canRetry: false };
  }
  if (map === 'Votes' && item) {
    const poll = await group.map('Polls').get(key.slice(0, key.lastIndexOf(':')));   // a changed vote has only its new answer
    return { title: `Your vote: ${poll?.question ?? 'a poll'}` };
  }
  if (map === 'Payments' && item) return { title: `Your payment of ${item.minutes} min to ${group.nameOf(item.to)}` };
  if (map === 'Posts' && action === 'put') return { title: `Your post: ${item.text}` };
  return {};
}
