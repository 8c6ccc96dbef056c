namespace Hhs.Model.Types.Sealed;

/// <summary>
/// Background maintenance of a private (encrypted) object: requests missing keys, answers key requests, and closes invitation links that
/// must no longer be used.
/// </summary>
/// <remarks>
/// Each entry that this class writes completes the task that caused it, and other nodes see that.
/// So the work ends, even if many nodes do it at once. Source: docs/protocol/private.md#who-lacks-a-key.
/// </remarks>
/// <param name="obj">The private object.</param>
/// <param name="contents">The object's decrypted contents on this device.</param>
/// <param name="keys">The encryption keys that this device has.</param>
/// <param name="rotation">Finds the readers that lack a key.</param>
/// <param name="writer">Builds the payloads.</param>
/// <param name="own">The secret with which this device writes.</param>
internal sealed class EncryptionMaintenance(SealedObject obj, DecryptedContents contents, Keyring keys,
    KeyRotation rotation, SealedWriter writer, MemberSecret own)
{
    private readonly HashSet<int> _answered = [];   // The key requests that are fully answered, by entry number.
    // The log version for which `_answered` was computed. That cache is cleared when entries about rights or keys change.
    private DagVersion _answeredAt = DagVersion.Empty;
    // The log version at which the last check found no invitation link to close. The check is skipped until entries about rights or keys change.
    private DagVersion _allClosedAt = DagVersion.Empty;

    /// <summary>Yields the maintenance payloads to write, usually none. The caller must append each payload before it requests the next.</summary>
    /// <param name="baseVersion">Returns the version that the next entry is based on.</param>
    /// <param name="random">Returns 32 cryptographically random bytes.</param>
    public IEnumerable<Literal.Map> Entries(Func<DagVersion> baseVersion, Func<byte[]> random)
    {
        contents.CatchUp();
        if (LinksToClose(baseVersion()) is { Count: > 0 } closings) yield return writer.Write(null, closings, baseVersion(), random()).Payload;
        if (EpochsToRequest(baseVersion()) is { Count: > 0 } epochs) yield return writer.RequestKeys(epochs, baseVersion(), random());
        foreach (var (epoch, to) in KeysToSend(baseVersion())) yield return writer.SendKey(epoch, to, baseVersion(), random());
    }

    // Returns the changes that close invitation links which must no longer be used.
    // The check runs again after every change of rights, because a closed link can reopen: an owner can undo the closing, or the closing
    // can be ignored because its author lost the right to manage.
    private IReadOnlyList<Change> LinksToClose(DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        if (judge.From.Tips.SequenceEqual(_allClosedAt.Tips) || judge.Of(own.Id, at) < Right.Manage) return [];
        Change[] closings = [.. new MemberRoster(obj, at).SpentLinks.Take(SealedEntry.ChangesMax).Select(link => new Change.Closes(link.Id))];
        if (closings.Length == 0) _allClosedAt = judge.From;
        return closings;
    }

    // Returns the epochs (periods of one encryption key) whose keys this device lacks and should request now.
    // An epoch is skipped while an earlier request for it awaits an answer.
    // If an answer did not give a working key, the device asks again, up to `RequestsMax` requests in all.
    private IReadOnlyList<ContentHash> EpochsToRequest(DagVersion at)
    {
        var missing = contents.MissingEpochs;
        if (missing.Count == 0 || obj.JudgeFrom(at).Of(own.Id, at) < Right.Read) return [];
        // A newer key can come with encrypted copies of older keys.
        // Request those older keys last, because the newer key will probably supply them.
        // They are still requested in the end, because the copies can be wrong.
        var carried = missing.SelectMany(epoch => obj.EntriesTagged(at, SealedTags.Epoch, epoch.ToString()))
            .SelectMany(entry => obj.EntryAt(entry).Keys!.Carries?.Keys ?? []).ToHashSet();
        var pending = missing.Where(epoch => !IsRequested(epoch, at)).ToLookup(carried.Contains);
        return [.. (pending[false].Any() ? pending[false] : pending[true]).Take(SealedEntry.NeedsMax)];
    }

    // Returns the keys to send in answer to open requests, as far as this device has them.
    // Each key is named by its epoch (key period), and is listed with all readers that lack it.
    private IReadOnlyList<(ContentHash Epoch, IReadOnlyList<KeyRecipient> To)> KeysToSend(DagVersion at)
    {
        var rights = obj.JudgeFrom(at).From;
        if (!rights.Tips.SequenceEqual(_answeredAt.Tips)) _answered.Clear();
        _answeredAt = rights;
        var requestersByEpoch = new Dictionary<ContentHash, HashSet<ContentHash>>();
        foreach (int entry in obj.Scope.Log.EntriesBetween(DagVersion.Empty, at, TagFilter.OfKeys(obj.Scope.Tag(SealedTags.RequestedEpoch, "").Key)))
        {
            if (_answered.Contains(entry)) continue;
            var pending = obj.EntryAt(entry).Needs.Where(epoch => !IsAnswered(entry, epoch, at)).ToArray();
            if (pending.Length == 0) _answered.Add(entry);
            foreach (var epoch in pending.Where(epoch => keys.SeedOf(epoch) is not null))
            {
                if (!requestersByEpoch.TryGetValue(epoch, out var requesters)) requestersByEpoch.Add(epoch, requesters = []);
                requesters.Add(ContentHash.Parse(obj.AuthorOf(entry)));
            }
        }
        if (requestersByEpoch.Count == 0 || obj.JudgeFrom(at).Of(own.Id, at) < Right.Read) return [];
        var readers = KeyRecipient.At(obj, at);
        return [.. requestersByEpoch.Where(pair => readers.Any(reader => pair.Value.Contains(reader.Id)))
            .Select(pair => (pair.Key, rotation.ReadersLacking(pair.Key, pair.Value, readers, at)))];
    }

    private bool IsRequested(ContentHash epoch, DagVersion at)
    {
        var requests = obj.EntriesTagged(at, SealedTags.RequestedEpoch, epoch.ToString());
        return requests.Count(entry => obj.AuthorOf(entry) == own.Id) >= RequestsMax
            || requests.Any(entry => RespondersTo(entry, epoch, at).Length == 0 && WillBeAnswered(obj.AuthorOf(entry), at));
    }

    // Returns true if members will answer this requester's key request. They answer only readers that are entitled to new keys.
    // This device must not wait for an answer to any other request, because none will come.
    private bool WillBeAnswered(string requester, DagVersion at)
    {
        var judge = obj.JudgeFrom(at);
        if (judge.Of(requester, at) < Right.Read) return false;
        return requester == own.Id || !KeyRecipient.IsRemovalVoid(obj, judge.DeviceOf(requester, at)?.Person ?? requester, at);
    }

    // Returns true if this device need not answer the key request in `entry`: it has answered already, or enough people have.
    // A repeated request shows that earlier answers were wrong or meant for another reader.
    // So an author's second request for a key needs answers from two people, and the third from three.
    private bool IsAnswered(int entry, ContentHash epoch, DagVersion at)
    {
        int requestCount = obj.EntriesTagged(at, SealedTags.RequestedEpoch, epoch.ToString()).Count(each =>
            each <= entry && obj.AuthorOf(each) == obj.AuthorOf(entry));
        string[] responders = RespondersTo(entry, epoch, at);
        return responders.Contains(own.Id)
            || responders.Select(author => obj.JudgeFrom(at).DeviceOf(author, at)?.Person ?? author).Distinct().Count() >= requestCount;
    }

    // Returns the authors that answered a request and still have read access. Answers from other authors do not count.
    private string[] RespondersTo(int entry, ContentHash epoch, DagVersion at) =>
    [
        .. obj.EntriesTagged(at, SealedTags.Epoch, epoch.ToString()).Where(response => obj.Scope.Log.Includes(obj.Scope.Log.VersionOf(response), entry))
            .Select(obj.AuthorOf).Distinct().Where(author => obj.JudgeFrom(at).Of(author, at) >= Right.Read),
    ];

    private const int RequestsMax = 4;
}
