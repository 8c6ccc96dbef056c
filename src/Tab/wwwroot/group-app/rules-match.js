// Compares the rules of the running page with the group's. If they differ, the site's newest file tells which side is behind.
import { redraw } from './drawing.js';
import { fetchText, requireNames } from './rules-file.js';
import { messageOf } from './sentences.js';

/** @import { HhsError } from '../hhs.js' */
/** @import { Group } from './group.js' */

/**
 * @typedef {object} Match
 * @property {'none' | 'page' | 'group' | 'unknown'} behind It is 'unknown' if the rules differ and the site cannot be reached.
 * @property {string} [newRules] The page's rules, if the group is behind and they have no mistake.
 * @property {string} [mistake]
 */

const BuiltInReason = /^(the item does not fit|no rule allows this)|An amendment must declare|is not the name of one member/;

/** @type {Match} */
let match = { behind: 'none' };
let comparedState = '';
/** @type {string | null} Fetched once, because without a service worker a later answer could belong to a later release. */
let pageRules = null;
let hasMatched = false;

/**
 * The latest result. The page does not wait for a new one, because the network may be silent.
 * @param {Group} group
 */
export function rulesMatch(group) {
  const state = `${group.isOnline} ${group.rules}`;
  if (state === comparedState) return match;
  comparedState = state;
  match = { behind: match.behind === 'page' ? 'page' : 'none' };   // an owner must not adopt rules that an amendment has just outdated
  compare(group).then(result => {
    if (state !== comparedState || JSON.stringify(result) === JSON.stringify(match)) return;
    match = result;
    redraw();
  });
  return match;
}

/**
 * The reason of a refusal misleads if the page was written for other rules.
 * @param {unknown} failure
 */
export function withRulesHint(failure) {
  const { code, message } = /** @type {HhsError} */ (failure ?? {});
  const isBuiltIn = Boolean(code) && BuiltInReason.test(message);
  if (match.behind === 'none' || (code !== 'RuleFails' && !isBuiltIn)) return failure;
  if (match.behind === 'page') return new Error('This page is out of date. Reload it, and try again.');
  const hint = match.behind === 'group'
    ? 'This page is newer than the group’s rules. Some changes work only after an owner has adopted the new rules.'
    : 'This page does not fit the group’s rules. Reload it when you are online.';
  return new Error(isBuiltIn ? hint : `${messageOf(failure)} ${hint}`);
}

/**
 * @param {Group} group
 * @returns {Promise<Match>}
 */
async function compare(group) {
  let mistake;
  try {
    pageRules ??= await fetchText('default');
    if (pageRules === null) return { behind: 'none' };
    requireNames(pageRules);
    if (await group.space.hasRules(pageRules)) {
      hasMatched = true;
      return { behind: 'none' };
    }
  } catch (failure) {
    mistake = messageOf(failure);
  }
  const newest = await fetchText('no-cache').catch(() => null);
  if (newest !== null && newest !== pageRules) return { behind: 'page' };
  if (mistake) return { behind: 'none', mistake };
  if (newest === null) return { behind: hasMatched ? 'page' : 'unknown' };
  return { behind: 'group', newRules: newest };
}
