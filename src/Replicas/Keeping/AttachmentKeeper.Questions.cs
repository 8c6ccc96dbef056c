using Hhs.Actors.Journal;
using Hhs.Actors.Private;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Types.Attachments;

namespace Hhs.Actors.Attachments;

// Questions of apps and commands. Each looks into the objects afresh.
internal sealed partial class AttachmentKeeper
{
    private (TimeSpan First, TimeSpan Last)? _waited;   // the calls of OwedAsync that belong together

    /// <inheritdoc/>
    public Task<bool> IsElsewhereAsync(Attachment attachment, CancellationToken cancel) => _turns.RunAsync(async () =>
    {
        if (_records.Find(attachment.Id) is { } record && !record.IsElsewhereSince(_setup.Today) && !TryPassOn(KeeperNews.Asked, record.Id) && _isBegun)
            await _turns.AtMost(ProbeWithin, _probing.ProbeAsync(record, _setup.Today));
        return IsElsewhere(attachment);
    }, cancel);

    /// <summary>The attachments that an object names, each once, in the order of their names.</summary>
    /// <param name="of">The object; null for all of this device's own.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<IReadOnlyList<KeptAttachment>> ListAsync(ContentHash? of, CancellationToken cancel = default) =>
        _turns.RunAsync<IReadOnlyList<KeptAttachment>>(async () =>
        {
            var found = new List<Attachment>();
            foreach (var id in await _turns.Back(ObjectsAsync(of)))
                found.AddRange((await _turns.Back(_names.LookAtAsync(id, [], inFull: true))).References.SelectMany(map => Attachment.FindIn(map).Take(1)));
            var previews = found.Select(one => one.Preview?.Id).ToHashSet();
            var all = found.DistinctBy(one => one.Id).OrderBy(one => one.Name, StringComparer.Ordinal).ThenBy(one => one.Id).ToList();
            var records = all.Select(one => _records.Find(one.Id)).OfType<KeptRecord>();
            // A list can have thousands, so it asks only for those that no peer is believed to have.
            if (_isBegun) await _turns.AtMost(ProbeWithin, Task.WhenAll(records.Select(one => _probing.ProbeAsync(one, _probing.BelievedSince)).ToList()));
            var counts = _setup.Journal.Objects.ToDictionary(stored => stored.ObjectId, stored => stored.EntryCount);
            var attachments = _records.Stored;
            return [.. all.Select(Of)];

            KeptAttachment Of(Attachment one)
            {
                long here = attachments.Contains(one.Id) ? one.BytesIn(counts.GetValueOrDefault(one.Id)) : 0;
                return new(one, here, IsElsewhere(one)) { IsPreview = previews.Contains(one.Id) };
            }
        }, cancel);

    /// <summary>The transfers that are left. Ask again and again until <see cref="AttachmentsOwed.IsDone"/>.</summary>
    /// <inheritdoc cref="ListAsync"/>
    public Task<AttachmentsOwed> OwedAsync(ContentHash? of, CancellationToken cancel = default) => _turns.RunAsync(async () =>
    {
        var ids = (await _turns.Back(ObjectsAsync(of))).Where(MayName).ToList();
        await _turns.Back(_names.LookAtChangedAsync(ids, new(_turns, isAwaited: true)));
        var objects = ids.Select(_names.Find).OfType<NamingObject>().ToList();
        var named = objects.SelectMany(obj => obj.Named.Keys).Distinct().ToList();
        if (named.Count == 0) return new AttachmentsOwed(0, 0, 0, 0, 0, 0);
        Wake();
        var kept = _isBegun ? await _turns.Back(_offering.PlanAsync(() => named.Select(_records.Find).OfType<KeptRecord>())) : [];
        var awaited = _isBegun ? await _turns.Back(AwaitedAsync(objects)) : [];
        var owed = new AttachmentsOwed(0, 0, 0, 0, 0, 0);
        foreach (var id in named) owed = Count(owed, id, kept, awaited.Contains(id));
        return owed;
    }, cancel);

    /// <summary>Deletes the attachments that nothing names, without waiting for the daily looks.</summary>
    public Task<FreedAttachments> FreeAsync(CancellationToken cancel = default) => _turns.RunAsync(async () =>
    {
        var pace = new LookPace(_turns, isAwaited: true);
        await _turns.Back(MendNotesAsync(pace));
        await _turns.Back(_names.LookAtChangedAsync(OwnMarked, pace));
        return await _turns.Back(_cleaning.FreeAsync(pace));
    }, cancel);

    private bool IsElsewhere(Attachment one) => one.Size == 0 || _records.Find(one.Id)?.IsElsewhereSince(_probing.BelievedSince) == true;

    private async Task<IReadOnlyList<ContentHash>> ObjectsAsync(ContentHash? of)
    {
        if (of is { } one) return [one];
        await _turns.Back(_search.CatchUpAsync(new(_turns, isAwaited: true)));
        return OwnMarked;
    }

    // The state of a large object takes seconds to read. The key of a private one can come without an entry, and so without a mark.
    private bool MayName(ContentHash id) => NamingMarks.Has(_setup.Journal, id) || PrivateObjects.Is(_setup.Journal, id);

    private AttachmentsOwed Count(AttachmentsOwed owed, ContentHash id, IReadOnlyList<KeyId> kept, bool isAwaited)
    {
        var record = _records.Find(id);
        if (record is { IsWhole: true })
        {
            if (isAwaited || kept.Any(peer => _offering.IsPlanned(id, peer))) return owed with { ToOffer = owed.ToOffer + 1 };
            return kept.Any(peer => record.AnswerOf(peer) is { IsFull: true }) ? owed with { Declined = owed.Declined + 1 } : owed;
        }
        if (_wants.Find(id) is not { } want || !(want.IsOpen || _wants.IsWantedByRule(want))) return owed;
        long bytes = Math.Max(0, want.Size - (long)(record?.Here ?? 0) * Pieces.Bytes);
        owed = owed with { ToFetch = owed.ToFetch + 1, BytesToFetch = owed.BytesToFetch + bytes };
        bool isIdle = want.Running is null;
        if (isIdle && !want.IsOpen && !_room.ForRule(0)(want)) return owed with { WithoutRoom = owed.WithoutRoom + 1 };
        // The first short pauses are waited for: the peer may be fetching it itself.
        bool isGivenUp = isIdle && !want.IsDue && (want.Rounds > 1 || want.Misses == 0);
        return isGivenUp || !_isBegun ? owed with { Missing = owed.Missing + 1 } : owed;
    }

    // A peer that is no relay takes no offer: it fetches by its own rule. It is waited for as long as it goes on doing so.
    private async Task<HashSet<ContentHash>> AwaitedAsync(List<NamingObject> objects)
    {
        var (now, awaited) = (_turns.Now, new HashSet<ContentHash>());
        _waited = (_waited is var (first, last) && now - last < PeerWithin ? first : now, now);
        bool isPatient = now - _waited.Value.First < PeerWithin || now - _probing.LastFound < PeerWithin;
        foreach (var obj in objects)
        {
            if ((await _turns.Back(_setup.Peers.TakingPartAsync(obj.Id, _turns.Ended))).Count == 0) continue;
            foreach (var (id, size) in obj.Named.ToList())
            {
                if (size > UsualFetchMax || _records.Find(id) is not { IsWhole: true } record) continue;
                if (record.Pieces == 0 || record.Peers.Any(answer => answer.HasAll || answer.IsFull)) continue;
                if (isPatient) _ = _probing.ProbeAsync(record, _setup.Today);
                if (isPatient || _probing.IsRunning(id)) awaited.Add(id);
            }
        }
        return awaited;
    }

    private static readonly long UsualFetchMax = new AttachmentSettings().FetchMax;
    private static readonly TimeSpan ProbeWithin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan PeerWithin = TimeSpan.FromSeconds(5);
}
