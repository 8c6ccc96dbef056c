using Hhs.Actors.Collections;
using Hhs.Loop;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Decides from the server's answers which object is the device's copy of a collection, and when that copy is moved or erased.</summary>
/// <remarks>The methods run on the event loop, and return the store's error or null. After an error, the server's later messages must not be used.</remarks>
internal sealed class CopyLifecycle(
    CollectionTable collections, ServerLink link, OpenObjects objects, GenerationMover mover, CopyEraser eraser, Scrubber scrubber)
{
    /// <summary>Raised when a collection has left the device.</summary>
    public event Action<ServerCollection>? Removed;

    /// <summary>Finishes the deletions of an earlier run. An erased collection loses its name too, once it has no rejected writes or unsent files.</summary>
    public void Start()
    {
        var erased = collections.ById.Values.Where(collection => collection is { IsGone: true, Refused.All: [], MissingFiles.Count: 0 });
        foreach (var collection in erased.ToList()) Remove(collection);
        foreach (var collection in collections.ById.Values.Where(collection => collection.IsGone || collection.Generation > 0))
            collection.AwaitScrub(scrubber.NextRun);
        scrubber.Start();
    }

    /// <summary>Returns whether a collection is moving, or whether its erased data may still be in the store's files.</summary>
    public bool IsChanging(ServerCollection collection) => collection.IsMoving || scrubber.IsPending(collection.ScrubNumber);

    /// <summary>Takes over the server's report for a user who has lost all access. It precedes a wipe, which then rejects only the other writes.</summary>
    public void OnSaved(ServerCollection collection, LoginMessage.Saved report)
    {
        if (collection.Id is not { } id) return;
        collection.Answer.OnFinalReport();
        if (!collection.IsUnloadedAndClean && objects.Find(id)?.Local?.Replica.Log is { } log)
            collection.UpdateSaved(Position.Of([.. collection.Saved.Union(report.Heads).Where(log.Contains)]), log);

        var records = new AttachmentRecords(objects.Journal);
        var held = report.MissingFiles.Select(records.Find).OfType<AttachmentRecord>().Where(record => record.IsComplete).ToList();
        // The server may fetch only a file that one of its collections refers to. After the copy is erased, no scan could find that reference,
        // so it is recorded now.
        foreach (var record in held.Where(record => !record.Referrers.Contains(id)))
            OpenObjects.TryStore(() => records.Put(record with { Referrers = [.. record.Referrers, id] }));
        collection.MissingFiles.IsPartial = report.MissingFiles.Count == LoginMessage.Saved.FilesMax;
        eraser.SetMissingFiles(collection, held.ConvertAll(record => record.Id));
        collection.Save();
    }

    public Reject? OnGone(LoginMessage.Gone gone)
    {
        foreach (var collection in collections.ById.Values.Where(collection => gone.Name.Length == 0 || gone.Name == collection.Name).ToList())
        {
            if ((mover.Cancel(collection) ?? eraser.Wipe(collection, gone.Why)) is { } error) return error;
            collection.Answer.Outdate();
        }
        return null;
    }

    /// <summary>Stores the settings of new collections in one commit, so that <see cref="OnOpened"/> finds them written.</summary>
    /// <remarks>An error is ignored, because <see cref="OnOpened"/> then meets it again.</remarks>
    public void StoreFirstAnswers(IEnumerable<LoginMessage.Opened> answers)
    {
        var settings = new List<(string Name, byte[]? Value)>();
        foreach (var opened in answers)
        {
            if (opened.Objects is not [var id, ..] || collections.Find(opened.Name) is not { Phase: CopyPhase.Requested } collection) continue;
            var move = collection.Answer.MoveTo(id);
            var stored = collection.StoredAs(id) with { Kind = opened.Kind, Access = opened.Access, Generation = move?.Generation ?? collection.Generation };
            settings.AddRange(opened.Objects.Select(objectId => objects.AllowLists.SettingFor(objectId, [link.Server])));
            if (opened.Grant is { } grant) settings.Add(DeferredGrants.SettingFor(id, grant));
            if (move?.Record is { } record) settings.Add(StoredGeneration.SettingFor(id, record));
            // A crash can leave the first settings only. So the one that makes the collection exist comes last.
            settings.AddRange(Enumerable.Reverse(stored.ToSettings(opened.Name)));
        }
        OpenObjects.TryStore(() => objects.Settings.Write(settings));
    }

    /// <summary>Begins to sync the objects that the server has named for a collection.</summary>
    public Reject? OnOpened(ServerCollection collection, LoginMessage.Opened opened)
    {
        // The access is lost, and the server has sent no report of the saved writes. So it needs no file any more, for example after a deletion.
        if (opened.Access == Access.None && !collection.Answer.HasFinalReport) eraser.SetMissingFiles(collection, null);
        var announced = collection.Answer.TakeAnnouncedMove();
        if (opened.Objects is not [var id, ..]) return mover.Cancel(collection);
        var move = announced?.Id == id ? announced : null;
        // The server announces the move of an erased copy only once. A further answer, after a change of access, must keep its generation.
        if (collection.IsGone) move ??= mover.FindMoveTo(id) ?? new(collection.Name, 0, id, Position.Empty);
        bool mustMove = move is not null && id != collection.Id && collection.IsNamed;
        // The server may have sent Moved before it heard of this device's last move. Its heads then belong to another generation,
        // and moving by them would replay saved writes. So the device asks again.
        if (mustMove && !collection.IsGone && move!.From != collection.Generation)
        {
            collection.Answer.Outdate();
            link.RequestOpen(collection);
            return null;
        }
        bool hadNoCopy = collection.Phase == CopyPhase.Requested || collection.IsGone;
        var error = id == collection.Id ? null : OpenObjects.TryStore(() => RestrictToServer(opened));
        if (mustMove) error ??= mover.Begin(collection, move!);
        else if (id != collection.IncomingId) error ??= Adopt(collection, opened, move);
        if (error is not null) return error;
        if (opened.Grant is { } grant) collection.Grants.Add(id, grant);
        if (move?.Record is { } record) OpenObjects.TryStore(() => objects.Settings.Write([StoredGeneration.SettingFor(id, record)]));
        collection.OnSyncing(opened.Objects);
        foreach (var objectId in opened.Objects.Where(objectId => objects.Unloaded.Find(objectId) is null)) objects.Request(objectId);
        // The device had no copy, so its request named no former keys. It asks again, because after a forgetting the server must report
        // the last saved entries of those keys too.
        if (hadNoCopy && !mustMove && collection.Keys.Ids.Count > 1) link.RequestOpen(collection);
        return null;
    }

    /// <summary>Deletes a collection from this device.</summary>
    public Reject? Remove(ServerCollection collection)
    {
        if ((mover.Cancel(collection) ?? eraser.Remove(collection)) is { } error) return error;
        collections.Remove(collection);
        Removed?.Invoke(collection);
        return null;
    }

    /// <summary>Prepares the deletion of an object by the app. The object may be the copy of a collection.</summary>
    public Reject? OnDropping(ContentHash id) => collections.ById.TryGetValue(id, out var collection) ? eraser.NotifyHost(collection) : null;

    private void RestrictToServer(LoginMessage.Opened opened)
    {
        foreach (var id in opened.Objects) objects.AllowLists.Set(id, [link.Server]);
    }

    // Takes the server's object as the copy without a replay, because it is the same object, or the first one that the app gets.
    private Reject? Adopt(ServerCollection collection, LoginMessage.Opened opened, LoginMessage.Moved? move)
    {
        if (mover.Cancel(collection) is { } error) return error;
        var (oldId, id, wasGone) = (collection.Id, opened.Objects[0], collection.IsGone);
        if (oldId is not null && oldId != id && eraser.NotifyHost(collection) is { } notErased) return notErased;
        if (move is not null && oldId is { } unfinished && unfinished != id && eraser.Discard(unfinished) is { } notDiscarded) return notDiscarded;
        collection.Adopt(id, opened.Kind, move?.Generation ?? collection.Generation);
        if (id != oldId) collections.OnIdChanged(collection, move is null ? null : oldId);
        if (collection.Save() is not { } unsaved || (move is null && id == oldId)) return null;
        if (wasGone) collection.RevertToErased();
        return unsaved;
    }
}
