import { field, folded, form } from './controls.js';
import { h } from './dom.js';

/** @import { Coop } from './coop.js' */
/** @typedef {{ by: string, at: number, question: string, options: string[], isOpen: boolean }} Poll */

/** @param {Coop} coop */
export async function polls(coop) {
  const all = await coop.map('Polls').find({ orderBy: { at: 'desc' } });

  /** @param {Record<string, string>} values */
  function ask({ question, answers }) {
    const options = answers.split('\n').map(line => line.trim()).filter(Boolean);
    return coop.map('Polls').add({ by: coop.me, at: Date.now(), question, options, isOpen: true });
  }

  return h('section', {},
    coop.canWrite && h('article', {}, folded('New poll',
      form('Ask', ask, field('input', 'question', 'Your question'), field('textarea', 'answers', 'One answer in each line', { rows: 3 })))),
    all.size === 0 && h('p.empty', {}, 'No polls yet.'),
    [...all].map(([key, poll]) => card(coop, key, poll)));
}

/**
 * @param {Coop} coop
 * @param {string} key
 * @param {Poll} poll
 */
async function card(coop, key, poll) {
  const cast = await coop.map('Votes').find({ where: { poll: key } });
  const votes = new Map([...cast].filter(([, vote]) => isFor(poll, vote)));
  const myKey = `${key}:${coop.me}`;   // the rules allow no other key, so a second vote replaces the first
  const trial = coop.canWrite && poll.isOpen && await coop.space.check({ do: [['Votes', 'put', myKey, { poll: key, option: 0 }]] });

  /**
   * @param {string} text
   * @param {number} option
   */
  function answer(text, option) {
    const count = [...votes.values()].filter(one => one.option === option).length;
    const isMine = votes.get(myKey)?.option === option;
    const vote = coop.declared('Votes', { poll: key, option, question: poll.question, options: poll.options });
    return h('div.row.answer', { style: `--share: ${100 * count / (votes.size || 1)}%` },
      h('span.grow', {}, text),
      isMine ? [h('small', {}, 'your vote'), coop.finality('Votes', myKey)] : coop.action('Vote', [['Votes', 'put', myKey, vote]]),
      h('b', {}, count));
  }

  return h('article', { 'data-key': key },
    coop.byline('Polls', key, poll),
    h('h2', {}, poll.question),
    poll.options.map(answer),
    trial && !trial.isAllowed && h('p.hint', {}, trial.reason),
    h('div.actions', {},
      poll.isOpen ? coop.action('Close the poll', [['Polls', 'update', key, { isOpen: false }]]) : h('small', {}, 'This poll is closed.'),
      coop.action('Remove', [['Polls', 'delete', key]])));
}

/**
 * Votes outlast a removed poll, whose author can ask something else under its key. An older co-op's votes name no question.
 * @param {Poll} poll
 * @param {{ question?: string, options?: string[] }} vote
 */
function isFor(poll, { question, options }) {
  return question === undefined || (question === poll.question && JSON.stringify(options) === JSON.stringify(poll.options));
}
