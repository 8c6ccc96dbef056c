// The card at the top of Members in which a manager decides about one person. Only one is open, because drawing it can read all items.
import { button } from './controls.js';
import { h } from './dom.js';

/** @import { Child } from './dom.js' */
/** @import { Group } from './group.js' */
/** @import { App } from './start.js' */
/** @typedef {(group: Group, person: string, app: App) => Child} Question */

/** @type {{ question: Question, person: string, opener: Element | null } | null} */
let open = null;

/** The button that opens a question may be far below its card. */
const revealer = new MutationObserver(() => {
  const card = document.querySelector('.question');
  if (!(card instanceof HTMLElement)) return;
  revealer.disconnect();
  card.focus();
});

addEventListener('hashchange', closeQuestion);

/**
 * @param {Question} question
 * @param {string} person
 */
export function ask(question, person) {
  open = { question, person, opener: document.activeElement };
  revealer.observe(document.body, { childList: true, subtree: true });
}

export function closeQuestion() {
  open = null;
  revealer.disconnect();
}

/**
 * @param {Group} group
 * @param {App} app
 */
export const openQuestion = (group, app) => open?.question(group, open.person, app);

/**
 * @param {string} title
 * @param {string} refusal The label of the button that closes the card.
 * @param {...Child} children
 */
export const questionCard = (title, refusal, ...children) =>
  h('article.question', { 'data-key': title, tabindex: -1 }, h('h2', {}, title), ...children, button(refusal, refuse));

function refuse() {
  if (open?.opener instanceof HTMLElement) open.opener.focus();
  closeQuestion();
}
