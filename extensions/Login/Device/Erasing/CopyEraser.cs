using Hhs.Actors.Collections;
using Hhs.Loop;
using Hhs.Peer.Sessions;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Deletes the device's copies of the server's collections.</summary>
/// <remarks>
/// Each method changes the log and all settings in one commit, and returns the store's error or null. <see cref="Scrubber"/> then frees the
/// attachments and cleans the files. Use the class on the event loop.
/// </remarks>
internal sealed class CopyEraser(OpenObjects objects, Connections connections, Scrubber scrubber, Action<string, bool> onErasing)
{
    /// <summary>Has the host delete its own copies of a collection. Call it before the erasing commit, so that a crash leaves no copy behind.</summary>
    public Reject? NotifyHost(ServerCollection collection, bool keepsId = false) => OpenObjects.TryStore(() => onErasing(collection.Name, keepsId));

    /// <summary>Erases a collection's contents. Unsaved writes are rejected, and all rejected writes keep only the user's own values.</summary>
    /// <remarks>The object keeps its create entry, so that open views show an empty collection, and the app can show the rejected writes.</remarks>
    public Reject? Wipe(ServerCollection collection, string reason)
    {
        if (collection is not { Id: { } id, IsGone: false }) return null;
        if ((objects.Commit() ?? NotifyHost(collection)) is { } unstored) return unstored;
        var driver = objects.Find(id) as FullCopyDriver;
        var source = driver is null ? null : ServerCollection.ReadableObjectOf(driver);
        var old = source is null ? null : new OldCopy(collection, source, new(Journal, source));
        var rejected = collection.Refused.All.Concat(old?.Reject(old.MissingFrom(old.Confirmed), reason) ?? []);
        if (old is not null && ReferenceMarkers.Has(Journal, id)) rejected = rejected.Concat(old.RejectUnsentFiles(file => IsUnsent(collection, file)));
        var removed = Journal.ReadIndex(id).Select(entry => entry.Header.Hash).Where(entry => entry != id).ToHashSet();
        var state = collection.Stored with
        {
            Access = Access.None, Saved = Position.Empty, DismissedUpTo = 0, ReplacedKeys = 0, IsGone = true, HasForgottenGrant = false,
            IsAwaitingReport = false,
        };
        var views = driver is { IsStored: true } ? OpenViews.Capture(driver.Machine, removed) : null;
        var error = Commit(new(id, removed, [],
        [
            .. ContentSettingsOf(id), collection.Receipts.Removal, collection.MissingFiles.Setting, .. state.ToSettings(collection.Name), NoteFor(id),
            // If the access returns, so do the ignored entries that the server has stored. They must not be reported again.
            .. ReplayRecords.SettingsFor(id, storedCount: null, [.. rejected.Select(write => write.WithOwnValues())], old?.Uncounted() ?? []),
        ]));
        if (error is not null) return error;

        collection.OnErased(state);
        collection.AwaitScrub(scrubber.NextRun);
        views?.Detach();
        views?.Attach(objects.Reopen(driver!, [], () => connections.RestartSync(id)).Machine, new Dictionary<ContentHash, IReadOnlyList<ContentHash>>());
        return null;
    }

    /// <summary>Deletes a collection with its permissions, name and settings.</summary>
    /// <remarks>It scrubs too, because the device will not hear of it if the server deletes the collection later.</remarks>
    public Reject? Remove(ServerCollection collection)
    {
        if (collection.Id is not { } id) return null;
        if ((objects.Commit() ?? NotifyHost(collection)) is { } unstored) return unstored;
        ContentHash[] dropped = [.. ObjectsOf(id).Union(collection.OpenedObjects)];
        List<(string, byte[]?)> settings =
        [
            .. dropped.SelectMany(SettingsOf), .. StoredCollection.RemovalOf(collection.Name), collection.Receipts.Removal,
            .. objects.Redirects.SettingsFor(id, null), collection.MissingFiles.Removal, Scrubber.LazyNote,
        ];
        if (collection.IsNamed) settings.Add((StoreKeys.Name + collection.Name, null));
        if (collection.IsGone || ReferenceMarkers.Has(Journal, id)) settings.Add(scrubber.NoteFor(id, FilesOf(id), scrubs: collection.IsGone));
        var views = objects.FindOpen(id) is { IsStored: true } driver ? OpenViews.CaptureAll(driver.Machine) : null;
        if (Commit(LogReplacement.OfSettings(settings) with { Dropped = dropped }) is { } error) return error;
        collection.OnRemoved();
        views?.ReportEmpty();
        Close(dropped);
        return null;
    }

    /// <summary>Deletes a collection's refused writes. They are scrubbed if they may be the last trace of erased data.</summary>
    /// <remarks>Otherwise their attachments stay for now, because the user may still be correcting an item.</remarks>
    public Reject? Dismiss(ServerCollection collection)
    {
        if (collection.Refused.All.Count == 0) return null;
        List<(string, byte[]?)> settings = [.. collection.Refused.Dismissal];
        if (collection.Refused.PredateErasure) settings.Add(scrubber.NoteFor(collection.Id!.Value, collection.Refused.Files, scrubs: true));
        if (Commit(LogReplacement.OfSettings(settings)) is { } error) return error;
        collection.Refused.OnDismissed();
        collection.AwaitScrub(scrubber.NextRun);
        return null;
    }

    /// <summary>Replaces the list of the files that the server still needs. A file that a wipe has spared is erased when it leaves the list.</summary>
    /// <remarks>A full store is ignored, because the server repeats its list on each connection, and a wipe stores the list too.</remarks>
    public void SetMissingFiles(ServerCollection collection, IReadOnlyList<ContentHash>? files)
    {
        var earlier = collection.MissingFiles.Ids;
        bool isSame = earlier is null ? files is null : files?.SequenceEqual(earlier) == true;
        if (isSame) return;
        collection.MissingFiles.Ids = files;
        List<(string, byte[]?)> settings = [collection.MissingFiles.Setting];
        var released = (earlier ?? []).Except(files ?? []).ToList();
        bool mayBeSpared = collection.IsGone || collection.Access != Access.None;
        if (released.Count > 0 && mayBeSpared)
        {
            settings.Add(scrubber.NoteFor(collection.Id!.Value, released, scrubs: true));
            collection.AwaitScrub(scrubber.NextRun);
        }
        Commit(LogReplacement.OfSettings(settings));
    }

    /// <summary>Erases an object that never became the collection's copy, such as a half-fetched generation.</summary>
    public Reject? Discard(ContentHash id)
    {
        var error = objects.Commit() ?? Commit(LogReplacement.OfSettings([.. SettingsOf(id), NoteFor(id)]) with { Dropped = [id] });
        if (error is null) Close([id]);
        return error;
    }

    // The next members are the steps of a deletion. GenerationMover uses them too.

    /// <summary>Returns an object's id, followed by the id of its permissions.</summary>
    public IEnumerable<ContentHash> ObjectsOf(ContentHash id) => (objects.Find(id)?.References ?? []).Prepend(id);

    /// <summary>Returns the removal of all settings of an object.</summary>
    public IEnumerable<(string Name, byte[]? Value)> SettingsOf(ContentHash id) =>
        [.. ContentSettingsOf(id), (StoreKeys.Audience + id, null), (StoreKeys.AttachmentsIn + id, null)];

    /// <summary>Returns the note that has an object's attachments freed, and the store scrubbed.</summary>
    public (string Name, byte[]? Value) NoteFor(ContentHash id) => scrubber.NoteFor(id, FilesOf(id), scrubs: true);

    public Reject? Commit(LogReplacement replacement)
    {
        if (OpenObjects.TryStore(() => Journal.Replace(replacement)) is { } error) return error;
        objects.Redirects.Invalidate();
        scrubber.Start();
        return null;
    }

    /// <summary>Closes objects that a commit has dropped, and stops their sync.</summary>
    public void Close(IEnumerable<ContentHash> dropped)
    {
        foreach (var id in dropped)
        {
            objects.Close(id, RemovedData.Closed);
            connections.OnObjectChanged(id);
        }
    }

    private IReplacingJournal Journal => objects.Journal.Replacing;

    private IEnumerable<(string Name, byte[]? Value)> ContentSettingsOf(ContentHash id) =>
    [
        .. new ReplayRecords(id, Journal).Removal, .. UndoRecords.RemovalOf(id, Journal), .. objects.Results.RemovalOf(id),
        (VoidedWrites.Prefix + id, null), (StoreKeys.Index + id, null), DeferredGrants.RemovalOf(id), .. PendingRefusals.RemovalOf(id, Journal),
        StoredGeneration.SettingFor(id, null), OwnEditMarks.RemovalOf(id),
    ];

    // Returns true for a file that the server may lack, and will not fetch.
    private bool IsUnsent(ServerCollection collection, ContentHash file)
    {
        var missing = collection.MissingFiles;
        if (collection.Answer.HasFinalReport && (!missing.IsPartial || missing.Ids!.Contains(file))) return false;
        // The server's answer that it lacks a file does not count, because it also says so of a file that it has just erased.
        return new AttachmentRecords(Journal).Find(file) is { IsComplete: true, StoredPieces: > 0, Peers: [] };
    }

    // The whole history is read, because scans see only the present items.
    private IEnumerable<ContentHash> FilesOf(ContentHash id)
    {
        var files = new ReplayRecords(id, Journal).Files.Concat(RefusedReferences.MarkedBy(Journal, id)).ToList();
        foreach (var entry in ReferenceMarkers.Has(Journal, id) ? Journal.ReadIndex(id) : [])
        {
            if (Journal.TryReadPayload(id, entry.Header.Hash, out var json) && ReferenceMarkers.MayContainReference(json.Span))
                files.AddRange(ReplayRecords.FilesIn(LiteralReader.ReadTrusted(json.Span)));
        }
        return files;
    }
}
