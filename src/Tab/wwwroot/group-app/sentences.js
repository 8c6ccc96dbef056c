// A club's sentences for the library's texts, which are written for developers and quote ids.

/** @typedef {[pattern: RegExp, sentence: string][]} Table The first match counts. A sentence can quote its pattern's groups as `$1`. */

const AskForLink = 'Ask a manager for a new link.';
const Unexpected = 'That did not work. Reload the page, and try again. If it happens again, tell the person who runs the site.';
const NoRoom = 'This device could not save the change. Free some space on it, and try again.';
const Damaged = 'The data that has arrived is damaged. Try again later.';
const Reload = 'This page has lost its data. Reload it.';

/** @type {Table} The reasons for a refused write that no app's rule has worded. */
const Reasons = [
  [/at most 15 digits/, 'That number is too large.'],
  [/^the item does not fit.* '(.+?)' is (declared as|required)/, 'The group’s rules expect another kind of value for “$1”.'],
  [/^the item does not fit|^The rules have no such map/, 'The group’s rules do not know this kind of entry. An owner may have to adopt new rules first.'],
  [/^no rule allows this/, 'The group’s rules do not allow this.'],
  [/^This device was removed\. The write/, 'You made this change just before you or this device left the group. Check whether the others have it.'],
  [/^The outcome is unknown/, 'This device cannot tell whether the group has this change. Check that before you make it again.'],
  [/^too many steps/, 'This change is too large for the group’s rules. Make it in smaller parts.'],
  [/there is no item|^a precondition does not hold: .* does not exist$/, 'This no longer exists.'],
  [/^a precondition does not hold|^Somebody else has changed this item/, 'Another member or device has changed this first.'],
  [/^the change of \w+ is not possible/, 'This change is no longer possible.'],
];

/** @type {Table} */
const Failures = [
  [/^nothing can be stored/, 'This browser keeps no data for the app. Use an https address in a window that is not private, and allow site data.'],
  [/^word (\d+) is mistyped: '(.*)' is not/, 'Word $1, “$2”, is not a word of a recovery phrase. Check its spelling.'],
  [/^word (\d+) is mistyped: '(.*)' has/, 'Word $1, “$2”, has a wrong letter.'],
  [/(\d+) words?, and a recovery phrase has (\d+)/, 'A recovery phrase has $2 words, and you have typed $1.'],
  [/a word is mistyped|too long: a recovery phrase/, 'This is not the right recovery phrase. Check each word, and their order.'],
  [/needs an owner's recovery phrase/, 'This needs the recovery phrase of an owner, and that was not one.'],
  [/invitation is used up/, `The link has admitted all the people that it was made for. ${AskForLink}`],
  [/invitation has expired/, `The link has expired. ${AskForLink}`],
  [/invitation is closed/, `The link was closed. ${AskForLink}`],
  [/older than your removal|you were removed from the group/, `You were removed from the group after this link was made. ${AskForLink}`],
  [/you are a member already/, 'You are a member already. Add this device with your recovery phrase.'],
  [/belongs to this recovery phrase|not a device of this recovery phrase|phrase is another one/, 'That is not your recovery phrase.'],
  [/this needs format 2/, 'This needs the group’s new format. An owner can update it under Settings.'],
  [/a space with rules is read-only/, 'Nobody can write until an owner has upgraded the group.'],
  [/the space is read-only/, 'The group is being upgraded. Try again in a moment.'],
  [/cannot decrypt some of the space's changes/, 'This device cannot read the latest changes yet. Try again when another member has been online.'],
  [/keeps one owner/, 'A group needs an owner. First make another member an owner.'],
  [/at most (\d+) owners/, 'A group has at most $1 owners.'],
  [/at most (\d+) devices in a group/, 'A member has at most $1 devices, also counting earlier ones. Remove one on another device, under Settings.'],
  [/is your name for/, 'Another of your devices has had that name.'],
  [/^a name has/, 'That name has no letters, or invisible ones. Type it again.'],
  [/devices, phrases and open invitations/, 'The group is full. Close the links that you do not need, or remove a member.'],
  [/only an owner/, 'Only an owner can do that.'],
  [/only a manager/, 'Only a manager can do that.'],
  [/this device is no member/, 'You are no longer in this group.'],
  [/is no member|is neither a member/, 'That person is no longer in the group.'],
  [/no manager has published other items/, 'There is no better copy yet. Try again after a manager has opened the app.'],
  [/another takeover has won/, 'Another owner has moved the group at the same time. Reload the page.'],
  [/rollback is not final/, 'The server has not decided about this change yet. Try again later.'],
  [/The request stays queued/, 'The server has not confirmed this yet. Your request is kept, and goes through once the server can be reached.'],
  [/cannot be reached/, 'The server cannot be reached. Check your connection, and try again.'],
  ...Reasons,
];

/** @type {Record<string, string>} */
const Codes = {
  BadCiphertext: 'This file is damaged. Ask its sender to add it again.',
  BadSignature: Damaged,
  Cleared: Reload,
  Closed: Reload,
  Declined: 'That is not possible yet. Check your connection, and try again in a moment.',
  Dropped: Reload,
  HashMismatch: 'That text has a mistake. Check it, and try again.',
  Malformed: 'That text is incomplete or mistyped. Check it, and try again.',
  NotStored: NoRoom,
  OtherVersion: 'The app and the server have different versions. Reload the page.',
  OverLimit: 'That is too large. Make it shorter, or split it.',
  SignedOut: 'You have signed out. Reload the page.',
  TimedOut: 'No answer came in time. Check whether it has worked before you try again.',
  UnexpectedMessage: Damaged,
  UnexpectedRemote: 'Another server has answered than the one that this page knows. Reload the page.',
  Unknown: 'It is not certain that your change was saved. Check that before you make it again.',
  Unsupported: 'This browser cannot do that. Close the app’s other tabs, or update the browser.',
};

/** @type {Table} The warnings that a member can act on. Lasting troubles have their own notices, and the other warnings concern only developers. */
const Warnings = [
  [/a new transaction resembles it/, 'An earlier change of yours may still go through. Check later that it does not count twice.'],
  [/counts again|reported as refused, but it counts/, 'A change of yours counts after all. If you made it again, check that it does not count twice.'],
  [/can still count despite its dismissal/, 'The change that you gave up may still go through. Do not make it again yet.'],
  [/store is damaged/, 'This browser’s copy is damaged. Some changes are missing until the server has sent them again.'],
  [/browser has deleted the data/, 'This browser has deleted the app’s data. Add this device again with your recovery phrase.'],
  [/deleted here to free disk space/, 'This browser is full, so it no longer keeps every photo. Free some space on this device.'],
  [/Add or remove each of/, 'Somebody has joined by a link that was closed or used up. Check the list under Members.'],
  [/may not open offline/, 'This page may not open without a connection.'],
  [/invitation works only while/, 'The server does not have your new link yet. Keep this page open and online until it works.'],
];

/** The library's message about rules.json begins with the place of the mistake. Only the app's developer causes one, and she needs the details. */
const RulesMistake = /^(the rules\b|maps: |amend[:,] |'[\w.]+' is missing|[\w.]+ must be a JSON|\w+\.(fields|add|edit|remove|check)[:,] |\w+: '.*' is unknown)/;

const Id = /[\w+/]{43}=/g;

/** A bug's own text, such as a `TypeError`'s, helps only the app's developer. */
const isDeveloping = ['localhost', '127.0.0.1'].includes(location.hostname);

/**
 * The sentence that a member reads. A plain `Error` has one already. The text of any other failure goes to the console.
 * @param {unknown} failure
 */
export function messageOf(failure) {
  if (!(failure instanceof Error)) return withoutIds(String(failure));
  if (failure.name === 'Error') return withoutIds(failure.message);
  console.warn(failure);
  if (failure.name === 'HhsError') return failureText(/** @type {import('../hhs.js').HhsError} */ (failure));
  return isDeveloping ? withoutIds(failure.message) : Unexpected;
}

/**
 * The sentence for an error of the library.
 * @param {import('../hhs.js').HhsError} failure
 */
function failureText({ code, message }) {
  if (code === 'RuleFails') return reasonText(message);
  const isAboutRules = RulesMistake.test(message) && ['Malformed', 'OverLimit', 'InvalidOperation'].includes(code);
  return isAboutRules ? withoutIds(message) : find(Failures, message) ?? Codes[code] ?? Unexpected;
}

/**
 * The sentence for the reason of a refused write. A rule's own reason is written for members, and stays.
 * @param {string} reason
 */
export const reasonText = reason => find(Reasons, reason) ?? withoutIds(reason);

/**
 * The sentence for a warning of the library, or null if a member need not see it.
 * @param {string} warning
 */
export const warningText = warning => find(Warnings, warning);

/** @param {string} text */
export const withoutIds = text => text.replace(Id, '…');

/**
 * @param {Table} table
 * @param {string} text
 */
export function find(table, text) {
  for (const [pattern, sentence] of table) {
    const match = pattern.exec(text);
    if (match) return sentence.replace(/\$(\d)/g, (_, group) => match[group]);
  }
  return null;
}
