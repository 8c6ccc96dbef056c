using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Finds the saved writes of a user who has lost all access to a collection, and those of their files that the server lacks.</summary>
/// <remarks>The user's keys come from the server's own records, because a device could name another user's keys as its former ones.</remarks>
/// <param name="objects">The server's store and objects.</param>
/// <param name="device">The device that asks.</param>
/// <param name="beforeScan">Called with an object's id before its whole log is read. It may wait or throw.</param>
internal sealed class SavedWritesFinder(IServerObjects objects, LoginDevice device, Func<ContentHash, Task> beforeScan)
{
    private readonly LoginRecords _records = new(objects.Journal);

    /// <summary>True if the store was restored, and so may lack the record of a key whose writes other devices have brought back.</summary>
    public bool MayLackKeys { get; init; }

    /// <summary>True if an earlier request of the device has proved a key that could once write to the collection.</summary>
    public bool HasProvedRetiredKey { get; init; }

    /// <summary>Returns null if the user has never been a writer. Such a user must not learn whether the collection exists.</summary>
    public async Task<SavedWrites?> FindAsync(LoginMessage.Open request, ServedCollection collection)
    {
        if (collection.Id is not { } id) return null;
        KeyId[] known = [.. _records.WritersOf(id, device.UserId!)];
        var unrecorded = MayLackKeys && request.Copy is not null ? ProvedKeysOf(request) : [];
        var query = new SavedWrites.Get([.. known.Union(unrecorded)], EarlierFilesOf(id).ToArray());
        var forgotten = ForgottenHeadsOf(request, collection.Generation, isKnownWriter: known.Length > 0 || HasProvedRetiredKey);
        if (query is { Keys: [], EarlierFiles: [] }) return forgotten.Length == 0 ? null : new(forgotten, []);

        await beforeScan(id).ConfigureAwait(false);
        var handle = await objects.OpenAsync(id).ConfigureAwait(false);
        var saved = await handle.AskAsync<SavedWrites>(query).ConfigureAwait(false);
        bool wasWriter = known.Length + query.EarlierFiles.Count + forgotten.Length + saved.Heads.Length > 0;
        return wasWriter ? new([.. forgotten, .. saved.Heads], [.. saved.Files.Where(file => IsMissing(file.Id, id)).OrderBy(file => file.Size)]) : null;
    }

    // The handshake has proved the device's own key, and a request can prove one more. So these keys need no record.
    private KeyId[] ProvedKeysOf(LoginMessage.Open request) =>
        request.Writer is { } writer && request.IsProvedFor(device.Key) ? [device.Key, writer.KeyId] : [device.Key];

    private IEnumerable<ContentHash> EarlierFilesOf(ContentHash id) =>
        _records.MissingFilesOf(id).Where(missing => missing.User == device.User).Select(missing => missing.File);

    // Returns the last entries of the device's keys that a forgetting has copied. The new object no longer shows their authors.
    // So a user who is no known writer gets them only if her device has proved that it has a key which wrote there.
    private ContentHash[] ForgottenHeadsOf(LoginMessage.Open request, NameGeneration generation, bool isKnownWriter)
    {
        if (request.Copy is not { } copy || generation.FateOf(copy.Generation) != CopyFate.Moved) return [];
        var store = new GenerationStore(objects.Journal);
        if (!isKnownWriter && store.LastEntriesOf(request.Name, copy.Generation, ProvedKeysOf(request)).Count == 0) return [];
        KeyId[] keys = [.. copy.FormerWriters, request.Writer?.KeyId ?? device.Key];
        return [.. store.LastEntriesOf(request.Name, copy.Generation, keys)];
    }

    // Returns true if the server should fetch a file from the device. That transfer would also let the device download the file,
    // so a reference that the user has only copied from another collection must not start one.
    private bool IsMissing(ContentHash file, ContentHash collection)
    {
        var attachments = new AttachmentRecords(objects.Journal);
        var record = attachments.Find(file);
        if (record is { IsComplete: true } || attachments.FromLog(file, record) is { IsComplete: true }) return false;
        return record is not { Referrers.Count: > 0 } || new AttachmentAccess(objects).IsAvailableIn(file, collection);
    }
}
