using Hhs.Actors.Journal;

namespace Hhs.Replicas;

/// <summary>The keys of the settings that a node or peer saves with <see cref="IJournal.PutSetting"/>.</summary>
/// <remarks>
/// A constant that ends in a slash is a prefix, which is followed by an id or a name.
/// Existing stores contain these keys, so a key must never change its meaning.
/// </remarks>
internal static class StoreKeys
{
    /// <summary>The common prefix of all keys about attachments.</summary>
    public const string AttachmentsPrefix = "attachment";

    /// <summary>Key prefix, followed by a peer's key id. The setting holds the peer's addresses, and the objects that the peer syncs.</summary>
    public const string Acquaintance = "acquaintance/";

    /// <summary>Key prefix, followed by a private object's id, a slash and an account. The setting holds the bytes taken from removed authors.</summary>
    public const string Allowance = "allowance/";

    /// <summary>Key prefix, followed by the id of a permissions object. The setting marks that a new object applies these permissions at once.</summary>
    public const string AppliedAtOnce = "applied-at-once/";

    /// <summary>Key prefix, followed by the key of a new setting. Nodes use these settings to agree on its value: see <see cref="FirstSetting"/>.</summary>
    public const string Agreement = "agreement/";

    /// <summary>
    /// Key prefix, followed by an attachment's id. The setting holds the data for deciding whether the attachment is still needed: the
    /// objects that refer to it, the scans that found no reference, and the responses of peers.
    /// </summary>
    public const string Attachment = "attachment/";

    /// <summary>
    /// The key of the setting that holds the progress of a search for references to attachments.
    /// The search covers objects that were stored by earlier releases.
    /// </summary>
    public const string AttachmentSearch = "attachment-search";

    /// <summary>Key prefix, followed by an object's id. The setting marks that the object may refer to attachments.</summary>
    public const string AttachmentsIn = "attachments-in/";

    /// <summary>
    /// Key prefix, followed by a peer's key id. The setting holds how often the peer was seen to restart, and the id of its latest run.
    /// A restart invalidates the peer's earlier answers about attachments.
    /// </summary>
    public const string AttachmentsPeer = "attachments-peer/";

    /// <summary>
    /// Key prefix, followed by a peer's key id. This device regularly reminds each peer which attachments are still needed.
    /// The setting holds the day of the last reminders.
    /// </summary>
    public const string AttachmentsReminded = "attachments-reminded/";

    /// <summary>Key prefix, followed by a group's id. The setting holds the ids of attachments that this device must delete if nothing needs them.</summary>
    public const string AttachmentsUnused = "attachments-unused/";

    /// <summary>Key prefix, followed by a group's id. The setting holds the ids of attachments that a relay has deleted, and wants again.</summary>
    public const string AttachmentsWanted = "attachments-wanted/";

    /// <summary>Key prefix, followed by an object's id. The setting holds the object's allow list: the peers that may sync it.</summary>
    public const string Audience = "audience/";

    /// <summary>The key of the setting that marks a copy made by <c>hhs backup</c>, until an app starts with that copy.</summary>
    public const string Backup = "backup";

    /// <summary>Key prefix, followed by a peer's key id. The setting marks that the peer is blocked.</summary>
    public const string Blocked = "blocked/";

    /// <summary>The key of the setting that holds the cluster's lease. It names one node of the only cluster that may run on the store.</summary>
    public const string ClusterLease = "cluster/lease";

    /// <summary>The key of the setting that holds a random name for the store. The name identifies a store that the nodes of a cluster share.</summary>
    public const string ClusterStore = "cluster/store";

    /// <summary>
    /// The key of a setting for the command <c>hhs conflicts</c>, which lists and numbers an object's conflicting values.
    /// For each recently listed object, the setting holds the version that was listed.
    /// </summary>
    public const string ConflictsShown = "conflicts-shown";

    /// <summary>Key prefix, followed by an object's id. The setting says up to which entry peers have stored this device's writes.</summary>
    public const string Delivered = "delivered/";

    /// <summary>Key prefix, followed by a space's id. Only stored spaces with rules have this setting, which is deleted with them.</summary>
    public const string FinalityChecked = "finality-checked/";

    /// <summary>Key prefix, followed by a space's id. The setting lists the transactions that the user gave up before their rollback was final.</summary>
    public const string GivenUp = "given-up/";

    /// <summary>Key prefix, followed by a group's id. The setting marks that this store has made the group's first entry.</summary>
    public const string GroupFounded = "group-founded/";

    /// <summary>Key prefix, followed by a group's id, a number and a name. The setting lists one log of the group. See <see cref="GroupLogs"/>.</summary>
    public const string GroupLog = "group-log/";

    /// <summary>The setting of a store that seals groups, with which it notices a restore. See <see cref="RestoreWatch"/>.</summary>
    public const string SealerWait = "sealer-wait";

    /// <summary>The setting exists while the store awaits a scrub. See <see cref="StoreScrubber"/>.</summary>
    public const string ScrubDue = "scrub-due";

    /// <summary>
    /// Key prefix, followed by the key id of a blind relay. The setting holds the secret from which this device's address at that relay is derived.
    /// </summary>
    public const string BlindRelaySecret = "door/";

    /// <summary>
    /// Key prefix, followed by a signer's key id. The setting holds a false snapshot from that signer. The local log has proved the snapshot false.
    /// </summary>
    public const string FalseClaim = "false-claim/";

    /// <summary>
    /// Key prefix, followed by a device key. When the store switches to another device key, this setting backs up the old key's
    /// <see cref="Person"/> and <see cref="Home"/> settings.
    /// </summary>
    public const string FormerPerson = "former-person/";

    /// <summary>
    /// Key prefix, followed by an object's id. Each recovery phrase has a home object: the user's private list of devices and objects.
    /// The setting marks the home object of an earlier recovery phrase.
    /// </summary>
    public const string FormerHome = "former-home/";

    /// <summary>
    /// Key prefix, followed by a private object's id. The user's device list is copied into each private object.
    /// The setting holds the version of the list that was copied last.
    /// </summary>
    public const string AppliedDevices = "heard/";

    /// <summary>
    /// The key of the setting that holds the first entries of the home object.
    /// They are saved because they cannot be signed again without the recovery phrase.
    /// </summary>
    public const string Home = "home";

    /// <summary>The key of the setting that holds the seed of a browser tab's secret key.</summary>
    public const string Identity = "identity";

    /// <summary>
    /// Key prefix, followed by an object's id. The setting caches the state that was computed from the object's long log, for faster loading.
    /// For a private object, it holds only the salt of the snapshot's file.
    /// </summary>
    public const string Index = "index/";

    /// <summary>Key prefix, followed by an object's id. The setting holds the invitation by which this device joined the object.</summary>
    public const string Invited = "invited/";

    /// <summary>
    /// Key prefix, followed by an object's id. In a browser tab, the setting holds the peers from the invitation by which the tab joined the object.
    /// </summary>
    public const string JoinedBy = "joined-by/";

    /// <summary>Key prefix, followed by a group's id. The setting holds the seal that this device pins for the user's new devices.</summary>
    public const string OwnPin = "pin/";

    /// <summary>Key prefix, followed by a group's id. The setting holds the seal that the user's other devices have pinned.</summary>
    public const string ReceivedPin = "pinned/";

    /// <summary>
    /// Key prefix, followed by a private object's id. The setting marks that the object was deleted on this device.
    /// The user's other devices may still list the object, but this device does not fetch it again.
    /// </summary>
    public const string DroppedPrivate = "left/";

    /// <summary>
    /// Key prefix, followed by a private object's id. The setting holds the secret key of an invitation.
    /// This device uses that key to become a member as soon as the object's log has arrived.
    /// </summary>
    public const string Link = "link/";

    /// <summary>
    /// Key prefix, followed by the ids of an object and an invitation. The setting holds the expiry time of an invitation that this device created.
    /// </summary>
    public const string LinkEnd = "link-end/";

    /// <summary>
    /// Key prefix, followed by a private object's id. The setting holds the reason why this device could not become a member by its invitation.
    /// </summary>
    public const string LinkRefused = "link-refused/";

    /// <summary>Followed by an object's id. It marks that the app's joining call has thrown the reason in <see cref="LinkRefused"/>.</summary>
    public const string LinkRefusalReported = "link-refusal-reported/";

    /// <summary>Followed by a space's id. Only stored spaces with rules have this setting, which is deleted with them.</summary>
    public const string MissedRole = "missed-role/";

    /// <summary>
    /// Key prefix of the settings for logging in to a server.
    /// <see cref="ServerKeys"/> and <see cref="LoginDeviceKeys"/> list the keys below it, and those below <see cref="Recovery"/>.
    /// </summary>
    public const string Login = "login/";

    /// <summary>
    /// Key prefix, followed by a sequence number and a key id.
    /// Besides the node's own key, this device can use further keys as a member of private objects. The setting holds one such key.
    /// </summary>
    public const string Member = "member/";

    /// <summary>Key prefix, followed by an object's id. The setting holds the key ids of the peers that the object was synced with.</summary>
    public const string MetPeers = "met/";

    /// <summary>Key prefix, followed by a local name. The setting holds the id of the object with that name.</summary>
    public const string Name = "name/";

    /// <summary>The key of the setting that records an unfinished change of the recovery phrase on this device.</summary>
    public const string NewPhrase = "new-phrase";

    /// <summary>Key prefix, followed by an <c>hhs/*</c> object's id. The setting holds the rule set that the user has named for its download.</summary>
    public const string Original = "original/";

    /// <summary>Key prefix, followed by an object's id. The setting says which part of the object the partial copy holds.</summary>
    public const string Part = "part/";

    /// <summary>Key prefix, followed by an object's id. The setting holds the snapshot that the object's partial copy starts from.</summary>
    public const string PartBase = "part-base/";

    /// <summary>
    /// Key prefix, followed by an object's id and a sequence number. A partial copy consists of a snapshot and later entries.
    /// The setting holds one of these later entries.
    /// </summary>
    public const string PartEntry = "part-entry/";

    /// <summary>Key prefix, followed by a peer's address. The setting records a peer that a browser tab stays connected to.</summary>
    public const string Peer = "peer/";

    /// <summary>The key of the setting that says which user this device belongs to, for membership in private objects. See <c>UserSetting</c>.</summary>
    public const string Person = "person";

    /// <summary>
    /// Key prefix, followed by an object's id. The setting marks the object as an attachment, and holds the number of pieces that it is split into.
    /// </summary>
    public const string AttachmentPieces = "quiet/";

    /// <summary>Key prefix of the settings with which an app's server notices a restore, and recovers from it. A device stores its mark there.</summary>
    public const string Recovery = "recovery/";

    /// <summary>Key prefix, followed by an object's id. The setting holds the users for whom this relay hosts the object.</summary>
    public const string Relay = "relay/";

    /// <summary>Key prefix, followed by the id of an object that a members-only relay has admitted. After an upgrade, it holds the other object's id.</summary>
    public const string RelayAdmitted = "relay-admitted/";

    /// <summary>Key prefix, followed by a hosted Rdb database's id. The setting holds the ids of its other objects.</summary>
    public const string RelayDatabase = "relay-database/";

    /// <summary>The setting marks a relay that was members-only when it last ran.</summary>
    public const string RelayMembersOnly = "relay-members-only";

    /// <summary>Key prefix, followed by the id of an attachment that a group has given up. The relay refuses it. The setting holds the day.</summary>
    public const string RelayErased = "relay-erased/";

    /// <summary>Key prefix, followed by a hosted private object's id. The setting holds its removed and current members among the allowed keys.</summary>
    public const string RelayRemoved = "relay-removed/";

    /// <summary>Key prefix, followed by a hosted group's id. The setting holds the ids of attachments that the relay must drop if nothing needs them.</summary>
    public const string RelayUnused = "relay-unused/";

    /// <summary>Key prefix, followed by a hosted group's id. The setting holds the id of the space that was upgraded to it.</summary>
    public const string RelayUpgraded = "relay-upgraded/";

    /// <summary>Key prefix, followed by an object's id. The setting lists the rolled-back writes and requests that <c>hhs sync</c> has reported.</summary>
    public const string ReportedRollbacks = "reported-rollbacks/";

    /// <summary>Key prefix, followed by an object's id and a name. In an app or page, the setting caches a result computed from the object's log.</summary>
    public const string Result = "result/";

    /// <summary>Key prefix, followed by the name of a <see cref="RetentionPeriod"/>. The setting holds the time for which the node has run.</summary>
    public const string Retention = "retention/";

    /// <summary>
    /// Key prefix, followed by a seed (the string from which a space's id is derived).
    /// The setting holds the id of the first space that this node created with that seed.
    /// </summary>
    public const string Seed = "seed/";

    /// <summary>
    /// Key prefix, followed by an object's id and a sequence number.
    /// A partial copy's snapshot can prove false, and a change on top of it can then be invalid on the correct data.
    /// The setting holds one such change.
    /// </summary>
    public const string SetAside = "set-aside/";

    /// <summary>Key prefix, with one setting for each SQL file. The setting lists the objects that the file shows as tables.</summary>
    public const string Tables = "tables/";

    /// <summary>
    /// Key prefix, followed by a private object's id.
    /// The setting records the last check in which the object's keys and invitations needed no maintenance.
    /// It holds the object's entry count at that time.
    /// </summary>
    public const string UpkeepDone = "tended/";

    /// <summary>Key prefix, followed by a tracker's address. The setting holds the key that the tracker has authenticated with.</summary>
    public const string TrackerKey = "tracker-key:";

    /// <summary>Key prefix, followed by an unencrypted object's id. The setting marks that the user has not shared the object yet.</summary>
    public const string Unshared = "unshared/";

    /// <summary>Key prefix, followed by a space's id. The setting says how far this device has followed the space's upgrade to a group.</summary>
    public const string Upgrade = "upgrade/";

    /// <summary>Key prefix, followed by a space's id. During an upgrade, the setting holds the create payload of the group that this device founds.</summary>
    public const string UpgradeDraft = "upgrade-draft/";

    /// <summary>Returns the settings whose keys are the prefix followed by a hash, such as an object's id. Other keys with that prefix are skipped.</summary>
    public static IEnumerable<(ContentHash Id, ReadOnlyMemory<byte> Text)> SettingsById(this IJournal journal, string prefix)
    {
        foreach (var (name, text) in journal.Settings(prefix))
        {
            if (ContentHash.TryParse(name.AsSpan(prefix.Length), out var id)) yield return (id, text);
        }
    }
}
