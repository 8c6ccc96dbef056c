// Objects that are judged together: seats in a space, and notes that not everybody may write.
import { h, textOf } from '../dom.js';
import { set } from './collections.js';
import { choices, keyed } from './parts.js';

/** A hall with a few seats: each is sold once, also where two sell it while they are apart. */
export function space(object, attempt, replica) {
  const seats = h('div', { class: 'seats', role: 'group', 'aria-label': 'Seats' }), others = h('dl', { class: 'members' });
  const buttons = Array.from({ length: SeatCount }, (_, i) => h('button', {
    type: 'button', class: 'seat',
    onclick: () => buttons[i].ariaDisabled === 'true' || attempt(() => object.transact({
      require: [['seats', 'absent', `${i + 1}`], ['tickets', 'atLeast', '1']], do: [['seats', 'set', `${i + 1}`, replica.name], ['tickets', 'add', -1]], review: true,
    })),
  }, `${i + 1}`));
  seats.append(...buttons);
  return {
    node: h('div', {}, seats, others),
    show({ members }, isPast) {
      const sold = members.find(member => member.name === 'seats' && member.type === 'record')?.value;
      seats.hidden = !sold;
      buttons.forEach((button, i) => {
        const owner = sold?.[i + 1];
        button.ariaDisabled = isPast || owner !== undefined;   // a disabled button loses the focus
        button.setAttribute('aria-label', owner === undefined ? `Seat ${i + 1}: free` : `Seat ${i + 1}: ${owner}`);
        button.replaceChildren(`${i + 1}`, h('small', {}, owner === undefined ? 'free' : textOf(owner)));
        button.style.setProperty('--owner', replica.colourOf(owner));
        button.classList.toggle('sold', owner !== undefined);
      });
      others.replaceChildren(...members.filter(member => !sold || member.name !== 'seats').flatMap(member => [h('dt', {}, member.name), h('dd', {}, textOf(member.value))]));
    },
  };
}

export const SeatCount = 8;

/** A set, and who may write it: that is for its creator to say. */
export function guarded(object, attempt, replica) {
  const notes = set(object, attempt), people = choices('Who else may write');
  return {
    node: h('div', {}, notes.node, people.node),
    async show(all, isPast) {
      notes.show(all);
      const { creators, capabilities } = await replica.rights.all();
      const holders = capabilities.find(capability => capability.name === 'write')?.holders ?? [];
      const isCreator = creators.includes(replica.peer.keyId);
      people.show(replica.others(creators).map(({ name, keyId }) => [keyId, {
        label: name, isChecked: holders.includes(keyId), isDisabled: !isCreator || isPast,
        change: may => attempt(async () => {
          if (may) await replica.rights.grant(keyId, 'write');
          else await replica.rights.revoke(keyId, 'write');
          await object.advance();
        }),
      }]));
    },
  };
}

export function capabilities(object, attempt, replica) {
  const table = h('div'), show = keyed(table, name => choices(`May “${name}”`));
  return {
    node: table,
    show({ creators, identities, capabilities: named }, isPast) {
      show(named.map(({ name, holders }) => [name, replica.others([]).map(other => {
        const isCreator = creators.includes(other.keyId);
        return [other.keyId, {
          label: `${other.name}${isCreator ? ' (made it)' : ''}`,
          isChecked: isCreator || holders.includes(other.keyId), isDisabled: isPast || isCreator || !creators.includes(replica.peer.keyId),
          change: may => attempt(async () => {
            if (!identities.includes(other.keyId)) await object.enroll(other.publicKey);
            await (may ? object.grant(other.keyId, name) : object.revoke(other.keyId, name));
          }),
        }];
      })]));
    },
  };
}
