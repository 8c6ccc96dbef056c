using Hhs.Actors.Collections;
using Hhs.Loop;
using Hhs.Model.Types.Authority;

namespace Hhs.Login;

/// <summary>Compares the device's copies with a restored server, and lists the saved writes that cannot go back by the sync.</summary>
/// <remarks>It stores nothing, because the server waits for each list before it has a copy deleted. Source: docs/protocol/recovery.md#lost-writes.</remarks>
internal sealed class LostWriteLister(ServerLink link, OpenObjects objects)
{
    private Dictionary<ServerCollection, Position> _uncompared = [];   // With the version that the server had saved before the restore.

    /// <summary>Begins the comparison of the device's copies, because the server has said that it was restored.</summary>
    public void OnRestored(IEnumerable<ServerCollection> copies)
    {
        _uncompared = copies.ToDictionary(copy => copy, copy => copy.Saved);
        foreach (var copy in _uncompared.Keys) copy.Answer.OnRestored();
        if (_uncompared.Count == 0) link.Send(new LoginMessage.Restored());
    }

    /// <summary>Replies to the server's question. The collection is null if the device has closed it meanwhile.</summary>
    public void Reply(LoginMessage.ListWrites question, ServerCollection? collection)
    {
        var end = LostWritesKind.Complete;
        if (collection is { Id: not null, IsGone: false } && collection.Generation == question.Generation && SourceOf(collection) is { } source)
        {
            var entries = FindLost(question, collection, source);
            // A copy whose access was undecided during the recovery has not listed its voided writes yet. Those of a deleted copy stay erased.
            if (!question.NeedsAllHeads && _uncompared.TryGetValue(collection, out var savedBefore))
                entries = entries.Union(FindVoided(collection, source, savedBefore)).OrderDescending();
            // A copy without access can be very old, so it would list writes that the server has erased long ago.
            bool mustBeSure = question.NeedsAllHeads || collection.Access == Access.None;
            bool isWithheld = mustBeSure && !question.Heads.All(source.Scope.Log.Contains);
            bool isComplete = isWithheld ? !entries.Any() : TrySend(question.Name, WriteListing.Describe(source, entries), LostWritesKind.More);
            if (!isComplete) end = LostWritesKind.Incomplete;
        }
        link.Send(new LoginMessage.LostWrites(question.Name, [], end));
    }

    /// <summary>Returns true while a restored server may lack other users' writes of a copy. The copy then counts as unsaved, so that it stays.</summary>
    public bool MayServerLackWrites(ServerCollection collection, Predicate<ServerCollection> hasServerAnnounced)
    {
        if (!_uncompared.TryGetValue(collection, out var savedBefore)) return false;
        if (!hasServerAnnounced(collection)) return true;
        if (collection is { Access: not Access.None, IsUnloadedAndClean: false } && SourceOf(collection) is { } source)
        {
            // A waiting entry can be the revocation that voids a write.
            if (objects.ProgressOf(source.Id) is not { Behind: 0, Waiting: 0 } || HasUnsavedForeignWrites(collection, source)) return true;
            TrySend(collection.Name, WriteListing.Describe(source, FindVoided(collection, source, savedBefore)), LostWritesKind.Voided);
        }
        _uncompared.Remove(collection);
        if (_uncompared.Count == 0) link.Send(new LoginMessage.Restored());
        return false;
    }

    private ReplicatedObject? SourceOf(ServerCollection collection) =>
        objects.Find(collection.Id!.Value) is { } driver ? ServerCollection.ReadableObjectOf(driver) : null;

    // Returns the saved writes that precede none of the server's heads, the newest first.
    private IEnumerable<int> FindLost(LoginMessage.ListWrites question, ServerCollection collection, ReplicatedObject source)
    {
        var (log, old, isIgnored) = (source.Scope.Log, new OldCopy(collection, source, new(objects.Journal, source)), collection.Rules.FindIgnored(source));
        var known = log.MinimalVersionOf(question.Heads.Select(head => log.TryIndex(head, out int entry) ? entry : 0).Append(0));
        return log.EntriesIn(old.Confirmed).OrderDescending()
            .Where(entry => !log.Includes(known, entry) && WriteListing.IsWrite(source, entry) && !isIgnored(entry))
            .Where(entry => (source.Scope.StampOf(entry)?.Time ?? 0) >= question.Since)
            .Where(entry => question.Authors switch
            {
                ListedAuthors.Others => old.RoleOf(entry) is KeyRole.Foreign or KeyRole.Former,
                ListedAuthors.Own => old.IsKeyReported(entry),
                _ => true,
            });
    }

    // Returns the saved writes that no longer count, because the restored server has revoked their keys before they were back.
    private static IEnumerable<int> FindVoided(ServerCollection collection, ReplicatedObject source, Position savedBefore)
    {
        var (log, isIgnored) = (source.Scope.Log, collection.Rules.FindIgnored(source));
        int[] foreign = source is GuardedObject { Authority: { } authority } ? collection.Voided.Find(authority) : [];
        if (collection.Keys.Ids.Count == 1 || !log.TryVersion(savedBefore, out var saved)) return foreign;
        return foreign.Concat(log.EntriesIn(saved)
            .Where(entry => entry >= collection.DismissedUpTo && collection.RoleOf(source, entry) == KeyRole.Former && isIgnored(entry))
            .Where(entry => !collection.Refused.Repeated.Contains(log.HashOf(entry))));
    }

    private static bool HasUnsavedForeignWrites(ServerCollection collection, ReplicatedObject source)
    {
        var log = source.Scope.Log;
        if (!log.TryVersion(collection.Saved, out var saved)) return true;
        return log.EntriesBetween(saved, log.FrontierVersion)
            .Any(entry => collection.RoleOf(source, entry) == KeyRole.Foreign && WriteListing.IsWrite(source, entry));
    }

    // Returns false if the writes need more messages than the server takes.
    private bool TrySend(string name, IEnumerable<ListedWrite> writes, LostWritesKind kind)
    {
        foreach (var (index, group) in ListedWrite.InGroups(writes).Index())
        {
            if (index == LoginMessage.LostWrites.CountMax) return false;
            link.Send(new LoginMessage.LostWrites(name, group, kind));
        }
        return true;
    }
}
