namespace Hhs.Model;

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
internal sealed class EncryptionMaintenance(PrivateObject obj, LazyContents contents, Keyring keys,
    KeyRotation rotation, PrivateWriter writer, MemberSecret own)
{
    /// <summary>Yields the maintenance payloads to write, usually none. The caller must append each payload before it requests the next.</summary>
    /// <param name="baseVersion">Returns the version that the next entry is based on.</param>
    /// <param name="random">Returns 32 cryptographically random bytes.</param>
    public IEnumerable<Literal.Map> Entries(Func<DagVersion> baseVersion, Func<byte[]> random)
    {
        keys.CatchUp();
        if (LinksToClose(baseVersion()) is { Count: > 0 } closings) yield return writer.Write(null, closings, baseVersion(), random()).Payload;
        foreach (var payload in KeyEntries(baseVersion, random)) yield return payload;
    }

    /// <summary>Works like <see cref="Entries"/>, but only requests and sends keys, and closes no invitation link.</summary>
    public IEnumerable<Literal.Map> KeyEntries(Func<DagVersion> baseVersion, Func<byte[]> random)
    {
        keys.CatchUp();
        if (EpochsToRequest(baseVersion()) is { Count: > 0 } epochs) yield return writer.RequestKeys(epochs, baseVersion(), random());
        foreach (var payload in Answers(baseVersion, random)) yield return payload;
    }

    /// <summary>Yields the payloads that give keys to the readers who lack them, but have not asked. This device may be offline when they do.</summary>
    /// <param name="baseVersion">Returns the version that the next entry is based on.</param>
    /// <param name="random">Returns 32 cryptographically random bytes.</param>
    public IEnumerable<Literal.Map> UnrequestedKeys(Func<DagVersion> baseVersion, Func<byte[]> random) =>
        IsRecipient(own.Id) && rotation.HasUndeliveredKey(Latest) ? writer.DistributeKeys(baseVersion, random) : [];

    /// <summary>Returns the changes that close the invitation links which must no longer be used, if this device manages.</summary>
    public IReadOnlyList<AccessChange> LinksToClose(DagVersion at)
    {
        if (obj.JudgeFrom(at).Of(own.Id, at) < Right.Manage) return [];
        return [.. new MemberRoster(obj, at).SpentLinks.Take(PrivateEntry.ChangesMax).Select(link => new AccessChange.Closes(link.Id))];
    }

    // Recipients are chosen at this version. An entry's own version can lack a removal, if the log has more heads than an entry may name.
    private DagVersion Latest => obj.Scope.Log.FrontierVersion;

    private bool IsRecipient(string key) => obj.KeyPolicyAt(Latest).RecipientOf(key) is not null;

    // Returns the epochs (periods of one encryption key) whose keys this device lacks and should request now.
    // An epoch is skipped while an earlier request for it awaits an answer.
    // If an answer did not give a working key, the device asks again, up to `RequestsMax` requests in all.
    private IReadOnlyList<ContentHash> EpochsToRequest(DagVersion at)
    {
        if (obj.JudgeFrom(at).Of(own.Id, at) < Right.Read) return [];
        var missing = contents.MissingEpochs;
        if (missing.Count == 0) return [];
        // A newer key can come with encrypted copies of older keys.
        // Request those older keys last, because the newer key will probably supply them.
        // They are still requested in the end, because the copies can be wrong.
        var carried = missing.SelectMany(ReadersEntriesOf).SelectMany(entry => obj.Boxes.DeliveryIn(entry).Carries).ToHashSet();
        var pending = missing.Where(epoch => !IsRequested(epoch, at)).ToLookup(carried.Contains);
        // A removed member can invent any number of epochs, so those of readers come first.
        var next = pending[false].Any() ? pending[false] : pending[true];
        return [.. next.OrderByDescending(epoch => ReadersEntriesOf(epoch).Any()).Take(PrivateEntry.NeedsMax)];
    }

    private IEnumerable<int> ReadersEntriesOf(ContentHash epoch) =>
        obj.EntriesTagged(Latest, PrivateTags.Epoch, epoch.ToString()).Where(entry => IsRecipient(obj.AuthorOf(entry)));

    // Nobody answers a device that is no recipient. So this device does not wait for the answer to such a device's request.
    private bool IsRequested(ContentHash epoch, DagVersion at)
    {
        var requests = RequestsFor(epoch, at);
        if (requests[own.Id].Count() >= RequestsMax) return true;
        return requests.Where(by => by.Key == own.Id || IsRecipient(by.Key)).Any(by => !AnswersTo(by.Last(), epoch).Any());
    }

    private IEnumerable<Literal.Map> Answers(Func<DagVersion> baseVersion, Func<byte[]> random)
    {
        var at = baseVersion();
        if (obj.JudgeFrom(at).Of(own.Id, at) < Right.Read) yield break;
        var requested = obj.Scope.TagsWithKey(PrivateTags.RequestedEpoch).Select(tag => ContentHash.Parse(tag.Value));
        var open = requested.Where(epoch => keys.SeedOf(epoch) is not null).Select(epoch => (Epoch: epoch, By: WaitingFor(epoch, at)))
            .Where(request => request.By.Length > 0).ToList();
        // A removed member can create many epochs for one reader alone. One new key carries them to all others, instead of a long box for each.
        if (IsRecipient(own.Id) && open.Exists(request => !IsByRecipient(request.Epoch)))
        {
            foreach (var payload in writer.DistributeKeys(baseVersion, random)) yield return payload;
        }
        var answers = open.ConvertAll(request => (request.Epoch, To: WithOthersLacking(request.Epoch, request.By)));
        foreach (var (epoch, to) in answers) yield return writer.SendKey(epoch, to, baseVersion(), random());
    }

    private KeyRecipient[] WithOthersLacking(ContentHash epoch, KeyRecipient[] requesters) =>
        IsByRecipient(epoch) ? [.. requesters.UnionBy(rotation.ReadersLacking(epoch, Latest), reader => reader.Id)] : requesters;

    private bool IsByRecipient(ContentHash epoch) => IsRecipient(obj.AuthorOf(keys.CreationEntryOf(epoch)!.Value));

    private KeyRecipient[] WaitingFor(ContentHash epoch, DagVersion at)
    {
        var unanswered = RequestsFor(epoch, at).Where(by => IsRecipient(by.Key) && !IsAnswered([.. by], epoch));
        return [.. unanswered.Select(by => obj.KeyPolicyAt(Latest).RecipientOf(by.Key)!)];
    }

    private ILookup<string, int> RequestsFor(ContentHash epoch, DagVersion at) =>
        obj.EntriesTagged(at, PrivateTags.RequestedEpoch, epoch.ToString()).ToLookup(obj.AuthorOf);

    // Returns true if this device need not answer one author's requests: it has answered the last one, or enough people have.
    // A repeated request shows that earlier answers were wrong or meant for another reader.
    // So an author's second request for a key needs answers from two people, and the third from three.
    private bool IsAnswered(int[] requests, ContentHash epoch)
    {
        HashSet<string> persons = [];
        foreach (int answer in AnswersTo(requests[^1], epoch))
        {
            persons.Add(obj.PersonOf(answer));
            if (obj.AuthorOf(answer) == own.Id || persons.Count >= requests.Length) return true;
        }
        return false;
    }

    // Answers from other authors may be false, and do not count.
    private IEnumerable<int> AnswersTo(int request, ContentHash epoch) => obj.EntriesTagged(Latest, PrivateTags.Epoch, epoch.ToString())
        .Where(entry => obj.Scope.Log.Precedes(request, entry))
        .Where(entry => obj.AuthorOf(entry) == own.Id || IsRecipient(obj.AuthorOf(entry)));

    private const int RequestsMax = 4;
}
