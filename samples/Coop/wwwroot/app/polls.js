import { field, folded, form, h } from '../group-app.js';

/** @import { Group } from '../group-app.js' */
/** @typedef {{ by: string, at: number, question: string, options: string[], isOpen: boolean, closes?: string }} Poll */

/** @param {Group} group */
export async function polls(group) {
  /** @param {Record<string, string>} values */
  function ask({ question, answers, closes }) {
    const lines = answers.split('\n').map(line => line.trim()).filter(Boolean);
    const options = [...new Map(lines.map(line => [line.toLowerCase(), line])).values()];
    return group.map('Polls').add({ by: group.me, at: Date.now(), question, options, isOpen: true, closes: closes ? new Date(closes) : null });
  }

  const hasDeadlines = 'closes' in group.declared('Polls', { closes: null });
  return h('section', {},
    group.canWrite && h('article', {}, folded('New poll', form('Ask', ask,
      field('input', 'question', 'Your question'),
      field('textarea', 'answers', 'One answer in each line', { rows: 3 }),
      hasDeadlines && field('input', 'closes', 'A deadline, if you want one', { type: 'datetime-local', required: false })))),
    group.latest('Polls', { search: ['question'] }, (poll, key) => card(group, key, poll), 'No polls yet.'));
}

/**
 * @param {Group} group
 * @param {string} key
 * @param {Poll} poll
 */
async function card(group, key, poll) {
  const cast = await group.map('Votes').find({ where: { poll: key } });
  const votes = new Map([...cast].filter(([, vote]) => isFor(poll, vote)));
  const myKey = `${key}:${group.me}`;   // the rules allow no other key, so a second vote replaces the first
  const closes = poll.closes ? new Date(poll.closes) : null;
  const isOpen = poll.isOpen && (closes === null || closes > new Date());
  const refusal = group.canWrite && isOpen && await group.space.whyRefused({ do: [['Votes', 'put', myKey, { poll: key, option: 0 }]] });

  /**
   * @param {string} text
   * @param {number} option
   */
  function answer(text, option) {
    const count = [...votes.values()].filter(one => one.option === option).length;
    const isMine = votes.get(myKey)?.option === option;
    const vote = group.declared('Votes', { poll: key, option, question: poll.question, options: poll.options });
    return h('div.row.bar', { style: `--share: ${100 * count / (votes.size || 1)}%` },
      h('span.grow', {}, text),
      isMine ? [h('small', {}, 'your vote'), group.finality('Votes', myKey)] : group.action('Vote', [['Votes', 'put', myKey, vote]]),
      h('b', {}, count));
  }

  return h('article', {},
    group.byline('Polls', key, poll),
    h('h2', {}, poll.question),
    poll.options.map(answer),
    isOpen && closes && h('p.hint', {}, `A vote counts if the server has it by ${closes.toLocaleString([], { dateStyle: 'medium', timeStyle: 'short' })}.`),
    refusal && h('p.hint', {}, refusal, !await group.map('Accounts').get(group.me) && [' Managers do that under ', h('a', { href: '#time' }, 'Time'), '.']),
    h('div.actions', {},
      isOpen ? group.action('Close the poll', [['Polls', 'update', key, { isOpen: false }]], 'button.danger') : h('small', {}, 'This poll is closed.'),
      group.action('Remove', [['Polls', 'delete', key]])));
}

/**
 * Votes outlast a removed poll, whose author can ask something else under its key. An older co-op's votes name no question.
 * @param {Poll} poll
 * @param {{ question?: string, options?: string[] }} vote
 */
function isFor(poll, { question, options }) {
  return question === undefined || (question === poll.question && JSON.stringify(options) === JSON.stringify(poll.options));
}
