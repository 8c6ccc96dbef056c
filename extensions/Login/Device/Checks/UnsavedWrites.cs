using Hhs.Actors.Collections;
using Hhs.Loop;
using Hhs.Protocols;

namespace Hhs.Login;

/// <summary>A write that the server has not saved, with the time of its stamp. The time is 0 if it is unknown.</summary>
internal sealed record UnsavedWrite(ServerCollection Collection, ContentHash Entry, long Time);

/// <summary>Finds the writes for which a held write may have to wait. It leaves out a collection whose sync makes no progress for too long.</summary>
internal sealed class UnsavedWrites(CollectionTable collections, ISyncStates states, OpenObjects objects)
{
    // The waiting times for the first unsaved write of each collection. They grow only while a write is held, and the device is connected.
    private Dictionary<UnsavedWrite, (TimeSpan Total, TimeSpan InTrouble)> _waits = [];

    /// <summary>The longest wait for a collection that the server reports trouble with, such as a failing check.</summary>
    public TimeSpan TroubleTimeout { get; set; } = TimeSpan.FromSeconds(40);

    /// <summary>Returns the write of an entry, or null if the collection lacks the entry.</summary>
    public UnsavedWrite? Find(ServerCollection collection, ContentHash entry) =>
        ObjectOf(collection) is { } target && target.Scope.Log.TryIndex(entry, out int index) ? WriteAt(collection, target, index) : null;

    /// <summary>Returns each collection's first unsaved write, unless that write is held or waits behind a held one.</summary>
    public List<UnsavedWrite> FindUnjudged(IReadOnlyDictionary<ServerCollection, ContentHash> held)
    {
        var firsts = collections.ById.Values.Select(collection =>
            held.TryGetValue(collection, out var entry) ? FindFirstBefore(collection, entry) : FindFirst(collection));
        _waits = firsts.OfType<UnsavedWrite>().ToDictionary(write => write, write => _waits.GetValueOrDefault(write));
        return [.. _waits.Where(wait => wait.Value.Total < StallTimeout && !HasFailedTooLong(wait.Key, wait.Value.InTrouble)).Select(wait => wait.Key)];
    }

    /// <summary>Returns the unsaved entries that follow a write in its collection, until one is as new as <paramref name="endTime"/>.</summary>
    public IEnumerable<ContentHash> FindSuccessors(UnsavedWrite write, long endTime)
    {
        var target = ObjectOf(write.Collection)!;
        target.Scope.Log.TryIndex(write.Entry, out int start);
        var successors = OwnEntries(write.Collection, target).Where(entry => entry > start).Select(entry => WriteAt(write.Collection, target, entry));
        return successors.TakeWhile(successor => successor.Time < endTime).Select(successor => successor.Entry);
    }

    /// <summary>Describes the unsaved entries of a collection from a held write on.</summary>
    public BacklogBounds FindBounds(UnsavedWrite held, ContentHash lastInOrder)
    {
        var target = ObjectOf(held.Collection)!;
        var log = target.Scope.Log;
        log.TryIndex(held.Entry, out int start);
        int last = log.Count - 1;
        while (last > start && held.Collection.RoleOf(target, last) == KeyRole.Foreign) last--;
        int firstUndo = new UndoRecords(objects.Journal, target).FindFirstUndo(start, last) ?? last;
        return new(lastInOrder, log.HashOf(firstUndo), log.HashOf(last));
    }

    public void AddWaitingTime(TimeSpan time) => _waits = _waits.ToDictionary(
        wait => wait.Key, wait => (wait.Value.Total + time, wait.Value.InTrouble + (HasTrouble(wait.Key.Collection) ? time : TimeSpan.Zero)));

    private static bool HasTrouble(ServerCollection collection) => collection.Answer.Error is not null;

    // A write whose collection has had trouble for too long no longer delays the refusal of a held write.
    // A new connection clears the trouble, so the server's check then gets another chance.
    private bool HasFailedTooLong(UnsavedWrite write, TimeSpan inTrouble) => HasTrouble(write.Collection) && inTrouble >= TroubleTimeout;

    private UnsavedWrite? FindFirst(ServerCollection collection)
    {
        if (collection is not { Access: Access.Write, IsGone: false }) return null;
        if (MayHideWrites(collection)) return new(collection, default, Time: 0);
        states.EnsureState(collection);
        if (collection.Published.Latest is null or { IsAllSaved: true } || ObjectOf(collection) is not { } target) return null;
        return OwnEntries(collection, target).Select(entry => WriteAt(collection, target, entry)).FirstOrDefault();
    }

    // The ancestors of a held entry are approved, but other checks see them only when they are stored.
    private UnsavedWrite? FindFirstBefore(ServerCollection collection, ContentHash held)
    {
        var target = ObjectOf(collection)!;
        target.Scope.Log.TryIndex(held, out int end);
        var ancestors = OwnEntries(collection, target).TakeWhile(entry => entry < end).Where(entry => target.Scope.Log.Precedes(entry, end));
        return ancestors.Select(entry => WriteAt(collection, target, entry)).FirstOrDefault();
    }

    // A write can seem saved although a restored server has lost it, or although it must be repeated with a new key.
    private bool MayHideWrites(ServerCollection collection)
    {
        if (HasTrouble(collection) || collection.IsMoving) return false;
        return collection.Keys.ReplacedCount > 0 || !states.HasServerAnnounced(collection);
    }

    // During a replay in windows, the server judges the entries of that replay's copy.
    private ReplicatedObject? ObjectOf(ServerCollection collection) => collection is { Id: { } id, IsRemoved: false } && objects.Find(id) is { } driver
        ? WindowedReplay.Of(driver)?.Target ?? ServerCollection.ReadableObjectOf(driver)
        : null;

    private IEnumerable<int> OwnEntries(ServerCollection collection, ReplicatedObject target) =>
        WindowedReplay.Of(objects.FindOpen(target.Id))?.Unsaved ?? collection.UnsavedEntriesIn(target);

    private static UnsavedWrite WriteAt(ServerCollection collection, ReplicatedObject target, int entry) =>
        new(collection, target.Scope.Log.HashOf(entry), target.Scope.StampOf(entry)?.Time ?? 0);

    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(5);
}
