// The always-on sealer: a member's machine that makes changes final while all pages are closed.

/** @import { Member } from '../hhs.js' */
/** @import { Child } from './dom.js' */
/** @import { Group } from './group.js' */

export const SealerName = 'Always-on sealer';

/** @type {(group: Group, member: Member) => boolean} */
export const isAlwaysOnSealer = () => false;

/** @type {(group: Group) => Child} */
export const sealerCard = () => null;

/** @type {(group: Group) => Child} */
export const sealerNotice = () => null;
