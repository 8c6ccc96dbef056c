using Hhs.Actors.Attachments;
using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Finds the user's own work in a copy that is about to be erased.</summary>
internal sealed class OldCopy(ServerCollection collection, ReplicatedObject source, UndoRecords undos)
{
    private readonly Func<int, bool> _lacksPermission = collection.Rules.FindIgnored(source);
    private readonly ReappliedWrites _reapplied = new();

    /// <summary>The version that the server is known to have stored. It includes the entries of other authors, which come only from the server.</summary>
    public DagVersion Confirmed => field ??= ReplayPlan.FindAccepted(Log, Acknowledged, RoleOf);

    /// <summary>The device's entries that a copy without any of them would lack.</summary>
    public List<int> OwnEntries => MissingFrom(Log.VersionOf(0));

    /// <summary>Returns the device's entries that do not count in a version of the server, except those that were replayed or dismissed.</summary>
    public List<int> MissingFrom(DagVersion saved) => [.. Enumerable.Range(0, Log.Count).Where(entry => RoleOf(entry) switch
    {
        KeyRole.Foreign => false,
        KeyRole.Former => !IsSettled(entry) && (IsIgnored(entry) || !Log.Includes(IsKeyReported(entry) ? saved : Confirmed, entry)),
        _ => !Log.Includes(saved, entry) || IsIgnored(entry),
    })];

    /// <summary>Returns true if a head of <c>moved</c> proves that an entry of the same key counts. A restored server can have applied it again.</summary>
    public bool IsCopied(int entry, Position heads) => heads.Any(head =>
        Log.TryIndex(head, out int last)
        && collection.Rules.AuthorOf(source, last) == collection.Rules.AuthorOf(source, entry)
        && Log.Includes(Log.VersionOf(last), entry));

    /// <summary>Returns the entries whose write the new generation has from another entry.</summary>
    /// <remarks>
    /// After a restore of the server, another device can have brought back the write that an entry replays.
    /// After a restore of this device, its log can have both an unsaved write and the replay that it saved before that restore.
    /// </remarks>
    public List<int> FindRepeated(List<int> entries, Position heads)
    {
        if (entries.Count == 0) return [];
        var ids = entries.Select(WriteIdOf).ToHashSet();
        var own = Enumerable.Range(0, Log.Count).Where(entry => RoleOf(entry) != KeyRole.Foreign);
        var copied = own.Where(entry => ids.Contains(WriteIdOf(entry)) && IsCopied(entry, heads)).ToLookup(WriteIdOf);
        return entries.FindAll(unsaved =>
        {
            var keys = copied[WriteIdOf(unsaved)].Where(entry => !IsEarlierPart(entry, unsaved)).SelectMany(KeysOf).ToHashSet();
            return keys.Count > 0 && keys.IsSupersetOf(KeysOf(unsaved));
        });
    }

    /// <summary>Returns the number of entries up to the last replay of one of the originals, or 0. A device replays its writes in their order.</summary>
    public int CountReplaysUpTo(List<int> entries, List<ContentHash> originals)
    {
        if (originals.Count == 0) return 0;
        var ids = originals.Select(original => WriteIds.Of(Literal.Map.Empty, original)).ToHashSet();
        return entries.FindLastIndex(entry => ids.Contains(WriteIdOf(entry))) + 1;
    }

    public bool IsReplay(int entry) => WriteIds.InReplay(source.Scope.PayloadOf(entry)) is not null;

    /// <summary>Returns the device's entries that do not count, including those that were replayed or dismissed.</summary>
    public List<ContentHash> Uncounted() =>
        [.. Enumerable.Range(0, Log.Count).Where(entry => RoleOf(entry) != KeyRole.Foreign && (IsIgnored(entry) || !Log.Includes(Confirmed, entry)))
            .Select(Log.HashOf)];

    public KeyRole RoleOf(int entry) => collection.RoleOf(source, entry);

    /// <summary>Describes entries as rejected writes. Those of a former key get their own reason.</summary>
    public IEnumerable<RejectedWrite> Reject(IEnumerable<int> entries, string reason) =>
        from entry in entries
        from intent in collection.Rules.Read(source, entry)
        let write = intent.ToRejected(RoleOf(entry) == KeyRole.Former ? DeviceRejections.RightLost : reason)
        where write is not null
        select undos.IsUndo(entry) ? write.WithoutOwnValues() : write;

    /// <summary>Describes the attachments of saved writes that have not reached the server. Each write keeps only the properties with such a file.</summary>
    public IEnumerable<RejectedWrite> RejectUnsentFiles(Func<ContentHash, bool> isUnsent)
    {
        var present = (NamingMessages.Naming)new NamingMessages.GetNamed(null, [], InFull: false).Answer(source, Log.FrontierVersion);
        var unsent = present.Ids.Where(isUnsent).ToHashSet();
        if (unsent.Count == 0) return [];
        var saved = Log.EntriesIn(Confirmed).Where(entry => RoleOf(entry) != KeyRole.Foreign && !IsIgnored(entry));
        return from write in Reject(saved.Where(entry => HasUnsent(source.Scope.PayloadOf(entry))), "")
               let own = write.WithOwnValues().Item
               where own is not null && HasUnsent(own)
               select new RejectedWrite(write.Key, OnlyUnsent(own), "the item was saved, but its file did not reach the server");

        bool HasUnsent(Literal value) => unsent.Overlaps(ReplayRecords.FilesIn(value));

        Literal OnlyUnsent(Literal item) => item is Literal.Map map && !Attachment.TryRead(map, out _)
            ? Literal.Map.FromPairs([.. map.Entries.ToArray().Where(property => HasUnsent(property.Value))])
            : item;
    }

    private DagLog Log => source.Scope.Log;

    private DagVersion Acknowledged
    {
        get
        {
            var receipted = collection.Receipts.Covered(Log);
            return Log.TryVersion(collection.Saved, out var saved) ? Log.MinimalVersionOf([.. saved.Tips, .. receipted.Tips]) : receipted;
        }
    }

    /// <summary>Returns true if the device has named an entry's key in its request. The server's heads cover only those keys.</summary>
    public bool IsKeyReported(int entry) =>
        collection.Keys.Ids.TakeLast(LoginMessage.HeldCopy.FormerWritersMax + 1).Contains(collection.Rules.AuthorOf(source, entry));

    private string WriteIdOf(int entry) => collection.Rules.WriteIdOf(source, entry);

    private IEnumerable<string> KeysOf(int entry) => collection.Rules.Read(source, entry).Select(intent => intent.Key);

    // One transaction or one replay can take several entries, which share the write's id.
    private bool IsEarlierPart(int entry, int later) =>
        IsReplay(entry) == IsReplay(later)
        && collection.Rules.AuthorOf(source, entry) == collection.Rules.AuthorOf(source, later)
        && Log.Includes(Log.VersionOf(later), entry);

    private bool IsIgnored(int entry) => _lacksPermission(entry) && !_reapplied.Includes(source, entry);

    private bool IsSettled(int entry) => entry < collection.DismissedUpTo || collection.Refused.Repeated.Contains(Log.HashOf(entry));
}
