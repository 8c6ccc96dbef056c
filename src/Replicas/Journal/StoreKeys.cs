namespace Hhs.Actors.Journal;

/// <summary>Keys of the settings that a node or a tab keeps in its store, see <see cref="IJournal.PutSetting"/>.</summary>
/// <remarks>Those that end in a slash are prefixes. Stores of released versions have them: a key that is here never changes its meaning.</remarks>
internal static class StoreKeys
{
    /// <summary>The beginning of the keys about attachments.</summary>
    public const string AboutAttachments = "attachment";

    /// <summary>By key: where a member may be dialled, and in what he takes part.</summary>
    public const string Acquaintance = "acquaintance/";

    /// <summary>By attachment that is here: who names it, its looks without a name, and the answers of peers.</summary>
    public const string Attachment = "attachment/";

    /// <summary>How far the objects of earlier releases were searched for references to attachments.</summary>
    public const string AttachmentSearch = "attachment-search";

    /// <summary>By object: it may name attachments.</summary>
    public const string AttachmentsIn = "attachments-in/";

    /// <summary>By key: how often a peer was found restarted, and its last instance.</summary>
    public const string AttachmentsPeer = "attachments-peer/";

    /// <summary>By key: the day up to which a peer was told which attachments are still needed.</summary>
    public const string AttachmentsReminded = "attachments-reminded/";

    /// <summary>By object: to whom it is offered.</summary>
    public const string Audience = "audience/";

    /// <summary>By key: a peer that is refused.</summary>
    public const string Blocked = "blocked/";

    /// <summary>The random name of a store that the nodes of a cluster share.</summary>
    public const string ClusterStore = "cluster/store";

    /// <summary>The versions in which <c>hhs conflicts</c> has last numbered the candidates of some objects.</summary>
    public const string ConflictsShown = "conflicts-shown";

    /// <summary>By relay's key: the secret by which this node or tab stands at a door there.</summary>
    public const string Door = "door/";

    /// <summary>By key: a false state that its owner has signed.</summary>
    public const string FalseClaim = "false-claim/";

    /// <summary>By a device's key: its <see cref="Person"/> and <see cref="Home"/>, set aside while the store has another identity.</summary>
    public const string FormerPerson = "former-person/";

    /// <summary>By object: the home of a recovery phrase that this device had before.</summary>
    public const string FormerHome = "former-home/";

    /// <summary>By private object: how much of what home says of the person's devices was brought into it.</summary>
    public const string Heard = "heard/";

    /// <summary>The first entries of the person's home, which only his words could sign.</summary>
    public const string Home = "home";

    /// <summary>The seed of a tab's secret key.</summary>
    public const string Identity = "identity";

    /// <summary>By object: what its type has worked out from a long log.</summary>
    public const string Index = "index/";

    /// <summary>By object: the invitation by which it was joined.</summary>
    public const string Invited = "invited/";

    /// <summary>By object: the peers by whose invitation a tab has joined it.</summary>
    public const string JoinedBy = "joined-by/";

    /// <summary>By private object: it was dropped here, and stays away although home names it.</summary>
    public const string Left = "left/";

    /// <summary>By object: the link by which this device is to come in, as soon as the log is here.</summary>
    public const string Link = "link/";

    /// <summary>By object and link: when it ends that this device has opened.</summary>
    public const string LinkEnd = "link-end/";

    /// <summary>By object: why its link has not let this device in.</summary>
    public const string LinkRefused = "link-refused/";

    /// <summary>At a server: the devices and rights of users. At a device: its server and user, and by name the server's collections.</summary>
    public const string Login = "login/";

    /// <summary>By number and key: a member key of this device beside the node's own.</summary>
    public const string Member = "member/";

    /// <summary>By object: the keys with whom it was synced.</summary>
    public const string Met = "met/";

    /// <summary>By name: the object that has it here.</summary>
    public const string Name = "name/";

    /// <summary>A change of the recovery phrase that this device has begun and not finished.</summary>
    public const string NewPhrase = "new-phrase";

    /// <summary>By object: the version of the TypeScript original that it is shared with, where somebody has chosen it later.</summary>
    public const string Original = "original/";

    /// <summary>By object: what is wanted of it, where that is a part.</summary>
    public const string Part = "part/";

    /// <summary>By object: the state that its part stands on.</summary>
    public const string PartBase = "part-base/";

    /// <summary>By object and number: an entry since that state.</summary>
    public const string PartEntry = "part-entry/";

    /// <summary>By address: a peer that a tab stays connected to.</summary>
    public const string Peer = "peer/";

    /// <summary>To whom a device belongs, as its private objects know him.</summary>
    public const string Person = "person";

    /// <summary>By object: it is an attachment of so many pieces.</summary>
    public const string Quiet = "quiet/";

    /// <summary>By object: for whom it is hosted here.</summary>
    public const string Relay = "relay/";

    /// <summary>By seed: the space that this node has created by it first.</summary>
    public const string Seed = "seed/";

    /// <summary>By object and number: a change that was written on a false state, and does not stand on the true one.</summary>
    public const string SetAside = "set-aside/";

    /// <summary>By file: the objects that it shows as tables.</summary>
    public const string Tables = "tables/";

    /// <summary>By private object: how many entries it had when this device last owed it no upkeep.</summary>
    public const string Tended = "tended/";

    /// <summary>By address: the key that a tracker has proved.</summary>
    public const string TrackerKey = "tracker-key:";

    /// <summary>The settings whose keys are a prefix and a hash, such as the id of an object. Other keys with that prefix are passed over.</summary>
    public static IEnumerable<(ContentHash Id, ReadOnlyMemory<byte> Text)> SettingsById(this IJournal journal, string prefix)
    {
        foreach (var (name, text) in journal.Settings(prefix))
        {
            if (ContentHash.TryParse(name.AsSpan(prefix.Length), out var id)) yield return (id, text);
        }
    }
}
