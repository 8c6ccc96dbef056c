// A text that several write at once. The past is only shown, so the textarea is bound for the present alone.
import { bindText } from '../../textarea.js';
import { h } from '../dom.js';

export function text(object, attempt, replica) {
  const area = h('textarea', { 'aria-label': 'Text', rows: 7, readonly: true, spellcheck: 'false', placeholder: 'Write something.' });
  let unbind = null;

  function bind() {
    area.readOnly = false;
    const color = getComputedStyle(replica.card).getPropertyValue('--own');
    object.presence.set({ color });
    return bindText(object, area, { onTrouble: trouble => attempt(() => Promise.reject(trouble)) });
  }

  function stop() {
    unbind?.();
    unbind = null;
    object.presence.set(null);
  }

  return {
    node: h('div', {}, area),
    stop,
    show(then, isPast) {
      if (!isPast) return void (unbind ??= bind());
      stop();
      Object.assign(area, { value: then, readOnly: true });
    },
  };
}
