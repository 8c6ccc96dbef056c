using System.Text;
using Hhs.Actors.Collections;
using Hhs.Loop;
using Hhs.Peer.Sessions;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Moves collections to their next object, after the server has forgotten their history or has reused a deleted name.</summary>
/// <remarks>
/// <para>
/// The new object is fetched while the old one stays usable. When it is complete, <see cref="GenerationReplay"/> writes the unsaved writes into it.
/// One commit then stores those writes, moves the name and drops the old object. So a crash leaves the device in one of the two generations.
/// </para>
/// <para>
/// The server's message is kept only in memory, because the server repeats it until the device reports the new generation.
/// Open handles follow by <see cref="ObjectRedirects"/>. Use the class on the event loop.
/// </para>
/// </remarks>
internal sealed class GenerationMover(
    CollectionTable collections, ServerLink link, OpenObjects objects, Connections connections, CopyEraser eraser, Scrubber scrubber)
{
    private readonly Dictionary<ContentHash, (ServerCollection Collection, LoginMessage.Moved Move)> _moves = [];
    private readonly HashSet<ContentHash> _scheduled = [], _grantPending = [];

    /// <summary>Raised with the id of the new object when a move has ended.</summary>
    public event Action<ContentHash>? Finished;

    /// <summary>Raised when a move could not be finished. It is tried again later.</summary>
    public event Action? Failed;

    /// <summary>Prepares the move to an object that the caller then fetches. Returns the store's error, or null.</summary>
    public Reject? Begin(ServerCollection collection, LoginMessage.Moved move)
    {
        if (collection.IncomingId != move.Id && Cancel(collection) is { } error) return error;
        collection.BeginMove(move.Id);
        _moves[move.Id] = (collection, move);
        OnSyncActivity(move.Id);
        return collection.Save();
    }

    /// <summary>Erases the object that a collection was moving to, if there is one. Returns the store's error, or null.</summary>
    public Reject? Cancel(ServerCollection collection)
    {
        if (collection.IncomingId is not { } id) return null;
        _moves.Remove(id);
        if (eraser.Discard(id) is { } error) return error;
        collection.CancelMove();
        return collection.Save();
    }

    /// <summary>Returns the move to an object that is being fetched, or null.</summary>
    public LoginMessage.Moved? FindMoveTo(ContentHash id) => _moves.TryGetValue(id, out var pending) ? pending.Move : null;

    public void OnDisconnected() => _moves.Clear();

    /// <summary>Schedules the end of the move to an object, if there is such a move.</summary>
    public void OnSyncActivity(ContentHash id) => Schedule(id, FinishDelay);

    private void Schedule(ContentHash id, TimeSpan delay)
    {
        if (_moves.ContainsKey(id) && _scheduled.Add(id)) objects.Loop.Schedule(delay, () => FinishIfFetched(id));
    }

    private void FinishIfFetched(ContentHash id)
    {
        _scheduled.Remove(id);
        if (objects.Commit() is not null || !_moves.TryGetValue(id, out var pending)) return;
        var collection = pending.Collection;
        if (objects.Find(id) is not FullCopyDriver next || !IsFetched(next)) return;
        if (collection.Access == Access.Write && !collection.CanWrite(next.Object!, collection.Keys.Current))
        {
            if (_grantPending.Add(id)) objects.Loop.Schedule(GrantTimeout, () => AskForGrant(id));
            return;
        }
        string? error = Finish(collection, pending.Move, next)?.Detail;
        collection.Answer.OnMoveAttempted(error);
        if (error is not null)
        {
            Schedule(id, RetryDelay);
            Failed?.Invoke();
            return;
        }
        _moves.Remove(id);
    }

    // The server offers a generation only when its copy is complete, so the first heads that it announces include all items.
    private bool IsFetched(FullCopyDriver next)
    {
        if (ServerCollection.ReadableObjectOf(next) is not { } target || next.Sync?.AnnouncedBy(link.Server) is not { } heads) return false;
        return heads.All(target.Scope.Log.Contains);
    }

    // A restored server can revoke the key after it has answered. It reports the key as retired only when it is asked again.
    private void AskForGrant(ContentHash id)
    {
        _grantPending.Remove(id);
        if (_moves.TryGetValue(id, out var pending)) link.RequestOpen(pending.Collection);
    }

    private Reject? Finish(ServerCollection collection, LoginMessage.Moved move, FullCopyDriver next)
    {
        var (oldId, log) = (collection.Id!.Value, next.Local.Replica.Log);
        var old = objects.Find(oldId) is { IsStored: true } stored ? stored : null;
        var copy = Replayer.CopyWithout(objects, next.Id, log, []);
        List<RejectedWrite> rejected = [.. collection.Refused.All];
        List<(string, byte[]?)> inherited = [];
        if (old is not null && !collection.IsGone)
        {
            if (ServerCollection.ReadableObjectOf(old) is not { } source) return new(RejectCode.Declined, "the permissions have not arrived");
            var undos = new UndoRecords(objects.Journal, source);
            rejected.AddRange(Replay(collection, source, move, undos, copy));
            inherited = [.. undos.SettingsFor(next.Id), new OwnEditMarks(objects.Journal, collection, source).SettingFor(next.Id)];
            if (objects.Commit() is { } grantNotStored) return grantNotStored;
        }

        var state = new StoredCollection(next.Id, collection.Kind, collection.Access, collection.Keys.Ids.Count, 0, log.Frontier)
        {
            Generation = move.Generation,
        };
        ContentHash[] dropped = [.. eraser.ObjectsOf(oldId).Except(eraser.ObjectsOf(next.Id))];
        List<(string, byte[]?)> settings =
        [
            .. dropped.SelectMany(eraser.SettingsOf), eraser.NoteFor(oldId), .. objects.Redirects.SettingsFor(oldId, next.Id),
            .. state.ToSettings(collection.Name), collection.Receipts.SettingFor(log), .. inherited,
            .. ReplayRecords.SettingsFor(next.Id, storedCount: null, rejected.ConvertAll(write => write.WithOwnValues()), []),
            (StoreKeys.Name + collection.Name, Encoding.ASCII.GetBytes($"{next.Id}")),
        ];
        if (ReferenceMarkers.Has(objects.Journal, oldId)) settings.Add((StoreKeys.AttachmentsIn + next.Id, []));
        if (eraser.NotifyHost(collection, keepsId: true) is { } notErased) return notErased;
        var (added, views) = (copy.TakeUnstored(), old is null ? null : OpenViews.CaptureAll(old.Machine));
        if (eraser.Commit(new(next.Id, new HashSet<ContentHash>(), added, settings) { Dropped = dropped }) is { } error) return error;

        collection.FinishMove(state);
        collection.AwaitScrub(scrubber.NextRun);
        collections.OnIdChanged(collection, oldId);
        link.RequestOpen(collection);
        views?.Detach();
        var current = added.Count == 0 ? next : objects.Reopen(next, added, () => connections.RestartSync(next.Id));
        views?.Attach(current.Machine, new Dictionary<ContentHash, IReadOnlyList<ContentHash>>());
        eraser.Close(dropped);
        Finished?.Invoke(next.Id);
        return null;
    }

    // Writes the entries that the server's copy lacks, and returns those that are rejected.
    private static IEnumerable<RejectedWrite> Replay(
        ServerCollection collection, ReplicatedObject source, LoginMessage.Moved move, UndoRecords undos, LocalObject target)
    {
        var (old, writer) = (new OldCopy(collection, source, undos), new ReplayWriter(target, collection.Keys.Current));
        // The move names this device's last entries that the new generation includes. If the log lacks one, another store with this key has written it.
        // That store may have saved this one's unconfirmed writes, so a replay could count them twice. Only writes newer than its last are safe.
        var missing = old.MissingFrom(source.Scope.Log.TryVersion(move.Heads, out var copied) ? copied : old.Confirmed);
        // The new generation lacks those newer writes even if the server has confirmed them, because a restore can have lost them since.
        if (copied is null && !GenerationStore.IsGap(collection.Name, move.Heads)) missing = [.. missing.Union(old.OwnEntries.Where(IsNewer)).Order()];
        missing.RemoveAll(entry => old.IsCopied(entry, move.Heads));
        missing = [.. missing.Except(old.FindRepeated(missing, move.Heads))];
        // After two restores, the new generation can have the originals of this copy's replays. Without a match, only their times tell.
        // A head can be such an original too, which the device has dropped when a restored server refused an earlier write.
        int savedCount = old.CountReplaysUpTo(missing, [.. move.OtherBranch, .. move.Heads.Where(head => !source.Scope.Log.Contains(head))]);
        bool mayHaveOriginals = move.OtherBranch.Count > 0 && savedCount == 0;
        missing = missing[savedCount..];
        int uncertainCount = missing.FindLastIndex(entry => MayBeSaved(entry) && !IsNewer(entry)) + 1;
        var uncertain = missing[..uncertainCount];
        var byRight = missing[uncertainCount..].ToLookup(entry => collection.Access == Access.Write && old.RoleOf(entry) != KeyRole.Former);
        if (byRight[true].Any() && collection.Keys.Ids.Count == 1) collection.Grants.Append(target);
        var replayedIds = Enumerable.Range(0, writer.Target.Scope.Log.Count)
            .Where(entry => collection.RoleOf(writer.Target, entry) != KeyRole.Foreign || WriteIds.IsServerReplay(writer.Target, entry))
            .Select(entry => collection.Rules.WriteIdOf(writer.Target, entry));
        var replay = new GenerationReplay(source, collection.Rules, undos, writer);
        replay.Skip(uncertain);
        if (byRight[true].Any()) replay.Run([.. byRight[true]], replayedIds.ToHashSet());
        return [.. old.Reject(uncertain, Uncertain), .. old.Reject(byRight[false], DeviceRejections.RightLost), .. writer.Rejected];

        bool MayBeSaved(int entry) => copied is null || (mayHaveOriginals && old.IsReplay(entry));

        bool IsNewer(int entry) => source.Scope.StampOf(entry)?.Time > move.LastWriteTime;
    }

    private const string Uncertain = "the history was erased, and it is unknown whether a copy of this device has saved this write";
    private static readonly TimeSpan FinishDelay = TimeSpan.FromMilliseconds(20), RetryDelay = TimeSpan.FromSeconds(2), GrantTimeout = TimeSpan.FromSeconds(5);
}
