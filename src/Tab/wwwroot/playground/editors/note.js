// A private note: only its members read it. Everybody who has it sees who they are.
import { h } from '../dom.js';
import { choices } from './parts.js';
import { text } from './text.js';

export function note(object, attempt, replica) {
  const written = object.type === '' ? null : text(object, attempt, replica);   // null: this device was never let in
  const standing = h('p', { class: 'empty' }), people = choices('Members');

  const memberWith = (members, keyId) => members.find(({ devices }) => devices.includes(keyId));

  function person(name, member, mayManage, peer) {
    const isOwner = member?.right === 'own';
    return [peer?.keyId ?? member.person, {
      label: `${name}${isOwner ? ' (made it)' : ''}`, isChecked: member !== undefined, isDisabled: isOwner || !mayManage,
      // Who was let in a moment ago may not be shown as a member yet.
      change: isIn => attempt(async () => isIn ? object.addMember(await peer.card())
        : object.removeMember((member ?? memberWith(await object.members(), peer.keyId)).person)),
    }];
  }

  return {
    node: h('div', {}, standing, written?.node, people.node),
    stop: written?.stop,
    async show(all, isPast) {
      const members = await object.members(), here = replica.others([]), own = memberWith(members, replica.peer.keyId);
      const mayManage = !isPast && ['manage', 'own'].includes(own?.right);
      await written?.show(all, isPast || !own);
      standing.textContent = own ? '' : written ? 'No member any more: this device keeps what it has read, and reads nothing that comes.'
        : 'Only members read this. This device has all entries, and no key.';
      people.show([
        ...here.map(({ name, keyId, peer }) => person(name, memberWith(members, keyId), mayManage, peer)),
        ...members.filter(({ devices }) => !here.some(({ keyId }) => devices.includes(keyId))).map(member => person('Somebody else', member, mayManage))]);
    },
  };
}
