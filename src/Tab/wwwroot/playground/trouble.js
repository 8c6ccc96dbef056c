// What only people can decide: writes that disagree, and transactions that were undone.
import { h, short, textOf } from './dom.js';
import { rest } from './editors/parts.js';

export class Trouble {
  node = h('div', { class: 'troubles', 'aria-live': 'polite' });
  #replica;
  #app;
  #shown = '';

  constructor(replica, app) {
    this.#replica = replica;
    this.#app = app;
  }

  clear() {
    this.#shown = '';
    this.node.replaceChildren();
  }

  async read(object, isPast) {
    const conflicts = isPast || object.type === '' ? [] : await object.conflicts();
    const lost = isPast || object.type !== 'space' ? [] : (await object.review()).filter(one => one.author === this.#replica.peer.keyId);
    if (this.#replica.object !== object) return;   // something else is shown by now
    const now = JSON.stringify([conflicts, lost]);
    if (now === this.#shown) return;   // whoever is about to press a button finds it where it was
    this.#shown = now;
    const hadFocus = this.node.contains(document.activeElement);
    this.node.replaceChildren(...conflicts.map(conflict => this.#conflict(conflict)), ...lost.map(one => this.#lost(one)));
    if (hadFocus) rest(this.node.firstChild ?? this.#replica.body);
  }

  #conflict(conflict) {
    const writers = [...new Set(conflict.candidates.map(candidate => this.#app.log.entries.get(candidate.entry)?.by?.name ?? 'somebody else'))].join(' and ');
    const question = `${writers} changed ${nameOf(conflict)} without seeing each other's change. Which stays?`;
    return h('fieldset', { class: 'trouble' }, h('legend', {}, question), ...conflict.candidates.map((candidate, i) => h('button', {
      type: 'button', style: { '--own': this.#app.log.colourOf(candidate.entry) },
      onclick: () => this.#replica.attempt(() => this.#replica.object.resolve(conflict, i)),
    }, candidate.value === null ? 'nothing' : short(textOf(candidate.value)))));
  }

  #lost(one) {
    const act = what => () => this.#replica.attempt(() => this.#replica.object[what](one.entry));
    return h('fieldset', { class: 'trouble' }, h('legend', {}, 'Undone, as another came first'), h('p', {}, one.operations.join(', ')), h('p', { class: 'reason' }, this.#app.plain(one.reason)),
      h('button', { type: 'button', onclick: act('retry') }, 'Try again'), h('button', { type: 'button', onclick: act('dismiss') }, 'Give up'));
  }
}

// A property of an item is KEY/PROPERTY; a register has no name for its value.
const nameOf = ({ subject }) => subject.includes('/') || subject === '' ? 'the same thing' : `“${short(subject)}”`;
