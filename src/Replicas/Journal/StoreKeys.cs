namespace Hhs.Actors.Journal;

/// <summary>The keys of the settings that a node or peer saves with <see cref="IJournal.PutSetting"/>.</summary>
/// <remarks>
/// A constant that ends in a slash is a prefix. "Per object" means that the object's id follows the prefix, and likewise for other ids.
/// Existing stores contain these keys, so a key must never change its meaning.
/// </remarks>
internal static class StoreKeys
{
    /// <summary>The common prefix of all keys about attachments.</summary>
    public const string AttachmentsPrefix = "attachment";

    /// <summary>Per key id: a known peer's addresses, and the objects that the peer takes part in.</summary>
    public const string Acquaintance = "acquaintance/";

    /// <summary>Per stored attachment: the objects that refer to it, the scans that found no reference, and the responses of peers.</summary>
    public const string Attachment = "attachment/";

    /// <summary>The progress of the search for attachment references in objects that earlier releases stored.</summary>
    public const string AttachmentSearch = "attachment-search";

    /// <summary>Per object: a marker that the object may refer to attachments.</summary>
    public const string AttachmentsIn = "attachments-in/";

    /// <summary>Per key id: how often a peer was found to have restarted, and its last instance id.</summary>
    public const string AttachmentsPeer = "attachments-peer/";

    /// <summary>Per key id: the day up to which a peer was reminded which attachments are still needed.</summary>
    public const string AttachmentsReminded = "attachments-reminded/";

    /// <summary>Per object: its allow list.</summary>
    public const string Audience = "audience/";

    /// <summary>Per key id: a marker that the peer is blocked.</summary>
    public const string Blocked = "blocked/";

    /// <summary>The random name of a store that the nodes of a cluster share.</summary>
    public const string ClusterStore = "cluster/store";

    /// <summary>The versions at which <c>hhs conflicts</c> last numbered the conflict candidates of some objects.</summary>
    public const string ConflictsShown = "conflicts-shown";

    /// <summary>Per key id of a blind relay: the secret from which this device's address at that relay is derived.</summary>
    public const string BlindRelaySecret = "door/";

    /// <summary>Per key id: a false snapshot that was signed with that key.</summary>
    public const string FalseClaim = "false-claim/";

    /// <summary>
    /// Per device key: the device's <see cref="Person"/> and <see cref="Home"/> settings, set aside while the store is used with another identity.
    /// </summary>
    public const string FormerPerson = "former-person/";

    /// <summary>Per object: a marker that it is the home object of one of this device's earlier recovery phrases.</summary>
    public const string FormerHome = "former-home/";

    /// <summary>Per private object: the state of the user's device list (from the home object) that was last applied to it.</summary>
    public const string AppliedDevices = "heard/";

    /// <summary>The first entries of the user's home object. They are saved because only the recovery phrase can sign them.</summary>
    public const string Home = "home";

    /// <summary>The seed of a browser tab's secret key.</summary>
    public const string Identity = "identity";

    /// <summary>Per object: the state that its type has computed from a long log, saved for faster loading.</summary>
    public const string Index = "index/";

    /// <summary>Per object: the invitation with which it was joined.</summary>
    public const string Invited = "invited/";

    /// <summary>Per object: the peers whose invitation a browser tab used to join it.</summary>
    public const string JoinedBy = "joined-by/";

    /// <summary>Per private object: a marker that it was deleted on this device. It is not fetched again, although the home object lists it.</summary>
    public const string DroppedPrivate = "left/";

    /// <summary>Per object: the key of the access invitation that this device will use as soon as the log has arrived.</summary>
    public const string Link = "link/";

    /// <summary>Per object and invitation: the expiry time of an access invitation that this device created.</summary>
    public const string LinkEnd = "link-end/";

    /// <summary>Per object: the reason why its access invitation did not make this device a member.</summary>
    public const string LinkRefused = "link-refused/";

    /// <summary>On a server: the users' devices and permissions. On a device: its server, its user, and the server's collections by name.</summary>
    public const string Login = "login/";

    /// <summary>Per number and key id: an additional member key of this device, besides the node's own key.</summary>
    public const string Member = "member/";

    /// <summary>Per object: the key ids of the peers that it was synced with.</summary>
    public const string MetPeers = "met/";

    /// <summary>Per local name: the id of the object with that name.</summary>
    public const string Name = "name/";

    /// <summary>A change of the recovery phrase that this device has started but not finished.</summary>
    public const string NewPhrase = "new-phrase";

    /// <summary>Per object: the release of the TypeScript version that it is shared with, if that was chosen after its creation.</summary>
    public const string Original = "original/";

    /// <summary>Per object: the selection of its partial copy.</summary>
    public const string Part = "part/";

    /// <summary>Per object: the snapshot that its partial copy starts from.</summary>
    public const string PartBase = "part-base/";

    /// <summary>Per object and number: an entry of a partial copy that came after its snapshot.</summary>
    public const string PartEntry = "part-entry/";

    /// <summary>Per address: a peer that a browser tab stays connected to.</summary>
    public const string Peer = "peer/";

    /// <summary>The user that this device belongs to in private objects. See <c>UserSetting</c>.</summary>
    public const string Person = "person";

    /// <summary>Per object: a marker that it is an attachment, with its number of pieces.</summary>
    public const string AttachmentPieces = "quiet/";

    /// <summary>Per object: the users for whom this relay hosts it.</summary>
    public const string Relay = "relay/";

    /// <summary>Per seed: the first space that this node created with that seed.</summary>
    public const string Seed = "seed/";

    /// <summary>Per object and number: a change that was written on a false snapshot, and is invalid on the true one.</summary>
    public const string SetAside = "set-aside/";

    /// <summary>Per SQL file: the objects that the file shows as tables.</summary>
    public const string Tables = "tables/";

    /// <summary>Per private object: its number of entries when this device last found no upkeep to do.</summary>
    public const string UpkeepDone = "tended/";

    /// <summary>Per address: the key that a tracker has authenticated with.</summary>
    public const string TrackerKey = "tracker-key:";

    /// <summary>Returns the settings whose keys are the prefix followed by a hash, such as an object's id. Other keys with that prefix are skipped.</summary>
    public static IEnumerable<(ContentHash Id, ReadOnlyMemory<byte> Text)> SettingsById(this IJournal journal, string prefix)
    {
        foreach (var (name, text) in journal.Settings(prefix))
        {
            if (ContentHash.TryParse(name.AsSpan(prefix.Length), out var id)) yield return (id, text);
        }
    }
}
