// Groups. An app asks for the types that follow from its rules with `hhs.group<typeof rules>(name, options)`.

import type { Access, Account, Member, ReplicatedObject, Right, Rules, Space, SpaceTransaction, Value } from './hhs.js';
import type { ItemOf, RuledSpace, RulesObject } from './rules.js';

export interface GroupOptions {
  /** The rules of a new group. A group that exists keeps its own, and the console gets a warning if they differ. */
  rules?: Rules;
  /** The address or key id of the relay that makes a new group's writes final. The default is a relay among `peers`, or this device if there is none. */
  sealer?: string;
  /**
   * Joins by this invitation, or by a link that has it behind its `#`; an empty string is none. The call waits until the group's items are here.
   * It fails if the invitation is used up, or if you use another group of that name.
   */
  invitation?: string | null;
}

/** The state of a group, as far as this device knows. */
export interface GroupStatus {
  /** Your right. It is 'ended' after your removal. */
  access: Access;
  /** The key id of the relay or device that makes writes final. */
  sealer: string;
  isSealer: boolean;
  /** Whether this device has the rules and the items. Until then, reads and writes fail. */
  isReady: boolean;
  /** The number of this device's writes that no other peer has yet. */
  unsent: number;
  /** The number of writes that are not final yet. */
  unsealed: number;
  /** The problems that the page should show. */
  troubles: GroupTrouble[];
}

/** A problem of a group. */
export interface GroupTrouble {
  kind: 'paused' | 'holdingBack' | 'doubts' | 'contested' | 'full' | 'oldPeer' | 'unknownFormat' | 'linksClosed'
    | 'sealerAway' | 'behind' | 'sealerLeft' | 'undone' | 'notAdmitted' | 'ahead';
  /** A sentence for the user, in English. */
  text: string;
  /** The ids of the people whom the text names, in its order, so that the page can show its own names. */
  people: string[];
  /** For 'undone', the entries of the writes, at most the last 1,000. */
  writes: string[];
  /** For 'doubts', an id for each doubted person, device, invitation and ownership. */
  doubts: string[];
}

/** The people who have ever been members of a group, and its invitations. Times are milliseconds since 1970. */
export interface GroupRoster {
  /**
   * In the order of their first admission, which is the same on all devices. `joinedAt` is `null` for the founder.
   * `invitations` has the `link` of each open invitation that the person's removal would close.
   */
  people: { person: string; joinedAt: number | null; invitations: string[] }[];
  /** The open invitations and the newest one, with the oldest first. `used` counts the people who have joined by one. */
  invitations: { link: string; openedBy: string; used: number; expiresAt: number | null; state: 'open' | 'usedUp' | 'expired' | 'closed' }[];
}

/**
 * Whether this browser is notified of a group's writes. Apart from 'on' and 'off', each value says why it cannot be:
 * - 'offline': turning notifications on needs the relay.
 * - 'denied': the user has blocked them in the browser's settings.
 * - 'needsHomeScreen': an iPhone or iPad notifies only for an app on the Home Screen.
 * - 'unsupported': the browser has no Web Push, or keeps no data for this page.
 * - 'notOffered': the group's sealer sends none.
 * - 'unlisted': the relay does not post to this browser's push service.
 */
export type NotificationState = 'on' | 'off' | 'offline' | 'denied' | 'needsHomeScreen' | 'unsupported' | 'notOffered' | 'unlisted';

/**
 * End-to-end encrypted maps, whose rules every member's device enforces. A relay or a device, the sealer, makes the writes final.
 * A write works offline. If it breaks a rule, it fails with the code `RuleFails`. If it does so only in the sealer's order, it waits in the review.
 * A change of members resolves once it is sealed. After a minute without the sealer it fails with `TimedOut`, and the request stays queued.
 */
export interface Group extends Pick<Space, 'explain' | 'hasRules' | 'map' | 'rules' | 'setRules' | 'transact' | 'whenFinal'>,
  Pick<ReplicatedObject, 'id' | 'links' | 'name' | 'onSync' | 'presence'> {
  readonly type: 'group';
  /** Your id, which the rules see as `author`. It is the same on all your devices. */
  readonly me: string;

  /** The reason why `transact` would fail now, or `null`. It writes nothing. */
  whyRefused(transaction: SpaceTransaction): Promise<string | null>;
  /** The items of all maps at one version, by the names of the maps and the keys. */
  read<T = Record<string, Record<string, Value>>>(): Promise<T>;
  /** The same with only the final transactions. Trust a payment only when it shows here. */
  readFinal<T = Record<string, Record<string, Value>>>(): Promise<T>;
  /** Whether an item, or its absence, is the same in the final version. False if your last write of it was rolled back. */
  isFinal(map: string, key: string): Promise<boolean>;
  /** The first 100 of this device's transactions that were rolled back, and wait for `retry` or `dismiss`. */
  review(): Promise<Account[]>;
  /** The result of `review`, now and after each change. */
  watchReview(options?: { signal?: AbortSignal }): AsyncIterable<Account[]>;
  /** Runs a transaction of the review again, once its rollback is final. Returns the `entry` of the new attempt. */
  retry(entry: string): Promise<string>;
  /** Gives a transaction of the review up, once its rollback is final. */
  dismiss(entry: string): Promise<void>;

  /** The members, with their rights and devices. `names: false` leaves out those from `namePerson`, which makes a visit's first call quicker. */
  members(options?: { names?: boolean }): Promise<Pick<Member, 'devices' | 'name' | 'person' | 'right'>[]>;
  /** The order of admissions, which tells namesakes apart, and the state of the invitations. */
  roster(): Promise<GroupRoster>;
  /**
   * An invitation for as many people as `uses`, 1 by default. `for` is your name for the one guest. After `expires` seconds, the sealer refuses guests.
   * It resolves when a guest needs only the sealer to join, so the page may then close. Keep the invitation secret.
   */
  invite(options: { right: 'read' | 'write'; uses?: number; for?: string; expires?: number }): Promise<string>;
  /** Closes an invitation, by its `link` in `links`. The members who have joined by it stay. */
  closeLink(link: string): Promise<void>;
  /** Raises or lowers a member's right. A change of the owners needs an owner's recovery phrase: `words`, or the one that this store still has. */
  setRight(person: string, right: Right, options?: { words?: string }): Promise<void>;
  /** Removes a member with all her devices, and closes the invitations that she made or used. To leave, pass `me`. Removing an owner needs the phrase. */
  remove(person: string, options?: { words?: string }): Promise<void>;

  /**
   * Erases all deleted and overwritten items, with their attachments, from this device and the sealer. Other devices follow when they sync.
   * Only an owner may. The result has sentences for the user that name the copies which the call cannot reach.
   */
  forget(): Promise<string[]>;
  /**
   * Makes another relay the sealer, by its address or key id, or without `sealer` this device. It needs an owner's recovery phrase: `words`, or the stored one.
   * Final writes that this device cannot get are rolled back. Their devices send them again, and report that.
   * If they may be lost for good, the call is refused for a minute.
   */
  takeOver(options?: { sealer?: string; words?: string }): Promise<void>;
  /** Trusts the people that the trouble 'doubts' names, so that this device shares its writes again. A doubt that has arisen since stays. */
  endDoubts(seen: GroupTrouble): Promise<void>;
  /** Replaces this device's items by those that a manager has published last. Use it after the trouble 'contested' or 'ahead'. */
  reload(): Promise<void>;

  /**
   * Has the relay notify this browser of other people's writes that no visible page shows. Call it directly in a click, because it asks for permission.
   * Each notification has the same `title` and `text`, and a click opens `url`. The defaults are the page's title, an English sentence and the page's path.
   * It lasts until `stopNotifying`, a sign-out or your removal. It fails with `Declined` if the browser cannot reach its push service.
   */
  notify(options?: { title?: string; text?: string; url?: string }): Promise<NotificationState>;
  /** Ends this browser's notifications of the group. It works offline. */
  stopNotifying(): Promise<void>;
  /** Whether this browser is notified, or why it cannot be. */
  notifications(): Promise<NotificationState>;

  /** Your right, the sealer, the number of writes that are not final, and any troubles. */
  status(): Promise<GroupStatus>;
  /** The result of `status`, now and after each change. Use it to learn that you were removed. */
  watchStatus(options?: { signal?: AbortSignal }): AsyncIterable<GroupStatus>;
  /**
   * Runs `draw`, and stores the JSON that it returns, so that `storedScreen` can give it to the next visit. `undefined` deletes the screen of that key.
   * A sign-out, your removal, a drop and an erasure delete the group's screens. **Read the items inside `draw`**, so that a late screen cannot outlast those.
   * `draw` gets a number that changes with each erasure, by which you can delete other copies. It is `null` while the group permits no copy.
   * Nothing is stored with a login, without OPFS, or above 256 KiB. The call fails only if `draw` does.
   */
  storeScreen(key: string, draw: (generation: number | null) => unknown): Promise<void>;
  /** Waits until the group can be read, after `hhs.join`. An invitation that is used up is refused. */
  whenHere(): Promise<this>;
  /** Waits as `whenHere` does, and until all is here that the connected peers have. Without a peer it waits for one. */
  whenSynced(): Promise<void>;
}

/** A group whose maps, items and operations have the types that its rules declare. For an unchecked call, use it as a `Group`. */
export interface RuledGroup<R extends RulesObject> extends Group {
  map: RuledSpace<R>['map'];
  transact: RuledSpace<R>['transact'];
  review: RuledSpace<R>['review'];
  explain: RuledSpace<R>['explain'];
  /** The reason why `transact` would fail now, or `null`. It writes nothing. */
  whyRefused(transaction: Parameters<RuledSpace<R>['transact']>[0]): Promise<string | null>;
  /** The items of all maps at one version, by the names of the maps and the keys. */
  read<T = MapsOf<R>>(): Promise<T>;
  /** The same with only the final transactions. Trust a payment only when it shows here. */
  readFinal<T = MapsOf<R>>(): Promise<T>;
  /** Whether an item, or its absence, is the same in the final version. False if your last write of it was rolled back. */
  isFinal(map: keyof R['maps'] & string, key: string): Promise<boolean>;
  /** The result of `review`, now and after each change. */
  watchReview(options?: { signal?: AbortSignal }): AsyncIterable<Awaited<ReturnType<RuledSpace<R>['review']>>>;
}

/** A plain `Group` if the compiler does not know the names of the maps. */
export type GroupOf<R extends RulesObject> = string extends keyof R['maps'] ? Group : RuledGroup<R>;

type MapsOf<R extends RulesObject> = { [Name in keyof R['maps'] & string]: Record<string, ItemOf<R, Name>> };
