using Hhs.Actors.Journal;
using Hhs.Actors.Private;
using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

// Questions of apps and commands. Each looks into the objects afresh.
internal sealed partial class AttachmentKeeper
{
    private readonly HashSet<ContentHash> _justShown = [];

    /// <inheritdoc/>
    public Task<bool> IsElsewhereAsync(Attachment attachment, CancellationToken cancel) => _turns.RunAsync(async () =>
    {
        if (!TryPassOn(KeeperNews.Asked, attachment.Id)) await _turns.AtMost(ShownWithin, ShowAsync([attachment.Id]));
        return IsElsewhere(attachment);
    }, cancel);

    /// <summary>The attachments that an object names, each once, in the order of their names.</summary>
    /// <param name="of">The object; null for all of this device's own.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<IReadOnlyList<KeptAttachment>> ListAsync(ContentHash? of, CancellationToken cancel = default) =>
        _turns.RunAsync<IReadOnlyList<KeptAttachment>>(async () =>
        {
            var found = await _turns.Back(NamedByAsync(await _turns.Back(ObjectsAsync(of))));
            var previews = found.Select(one => one.Preview?.Id).ToHashSet();
            var all = found.DistinctBy(one => one.Id).ToList();
            await _turns.AtMost(ShownWithin, ShowAsync(all.Select(one => one.Id)));
            var counts = _setup.Journal.Objects.ToDictionary(stored => stored.ObjectId, stored => stored.EntryCount);
            var attachments = _records.Stored;
            return [.. all.Select(Of)];

            KeptAttachment Of(Attachment one)
            {
                long here = attachments.Contains(one.Id) ? one.BytesIn(counts.GetValueOrDefault(one.Id)) : 0;
                return new(one, here, IsElsewhere(one)) { IsPreview = previews.Contains(one.Id) };
            }
        }, cancel);

    /// <summary>The attachments that would be lost with an object: no other object here names them, and none of its peers shows them now.</summary>
    public Task<IReadOnlyList<Attachment>> OnlyHereAsync(ContentHash of, CancellationToken cancel = default) =>
        _turns.RunAsync<IReadOnlyList<Attachment>>(async () =>
        {
            if (!MayName(of) || _setup.IsOfOthers(of)) return [];
            var files = await _turns.Back(NamedByAsync([of]));
            await _turns.Back(_names.TryLookAtOwnAsync());
            var connected = await _turns.Back(_setup.Peers.PeersAsync(of, _turns.Ended));
            var peers = files.Count == 0 ? [] : await _turns.Back(_names.KeepersAsync(of, connected));
            var asked = new List<(Attachment Attachment, Task<Transfer> Answer)>();
            foreach (var file in files.DistinctBy(file => file.Id).Where(file => !_names.All.Any(obj => obj.Id != of && obj.Named.ContainsKey(file.Id))))
            {
                var record = _records.Find(file.Id) is { IsWhole: true } noted ? noted : _records.AsStored(file.Id, null);
                if (record is { IsWhole: true, Here: > 0 }) asked.Add((file, _offering.AskAsync(record, peers)));
            }
            await _turns.Back(Task.WhenAll(asked.Select(one => one.Answer)));
            return [.. asked.Where(one => !one.Answer.Result.PeerHasAll).Select(one => one.Attachment)];
        }, cancel);

    /// <summary>Counts the attachments of an object that are whole here, and that a peer has not shown. The peer is asked again for the next count.</summary>
    /// <param name="of">The object.</param>
    /// <param name="peer">The peer.</param>
    /// <param name="saved">Confirmed files, with the peer's count of restarts. The caller keeps it, so that their notes are not read again.</param>
    /// <param name="ignored">Files that do not count.</param>
    /// <param name="canAsk">Whether the peer still answers about the object. If not, its answers from before a restart stand.</param>
    public Task<int> UnsavedAsync(ContentHash of, KeyId peer, Dictionary<ContentHash, int> saved, IReadOnlySet<ContentHash> ignored, bool canAsk) =>
        _turns.RunAsync(async () =>
        {
            await _turns.Back(Task.WhenAny(_names.LookAtNewsAsync(of)));   // a full store refuses notes, and the names are read all the same
            // A peer that has restarted may have been restored from a backup, so its earlier answers are void.
            await _turns.Back(_offering.KeptAsync());
            int restarts = _records.RestartsOf(peer);
            var open = (_names.Find(of)?.Named.Keys.Except(ignored) ?? []).Where(id => saved.GetValueOrDefault(id, -1) != restarts);
            var unsaved = new List<ContentHash>();
            foreach (var record in open.Select(_records.Find).OfType<KeptRecord>().Where(record => record is { IsWhole: true, Here: > 0 }))
            {
                if (record.AnswerOf(peer) is { HasAll: true } yes && (yes.Restarts == restarts || !canAsk)) saved[record.Id] = yes.Restarts;
                else unsaved.Add(record.Id);
            }
            if (canAsk) _turns.Start(ShowAsync(unsaved.Where(id => !_offering.IsPlanned(id, peer))));
            return unsaved.Count;
        }, CancellationToken.None);

    /// <summary>Deletes the attachments that nothing names, without waiting for the daily looks.</summary>
    public Task<FreedAttachments> FreeAsync(CancellationToken cancel = default) => _turns.RunAsync(async () =>
    {
        var pace = new LookPace(_turns, isAwaited: true);
        await _turns.Back(MendNotesAsync(pace));
        await _turns.Back(_names.LookAtChangedAsync(_names.OwnMarked, pace));
        return await _turns.Back(_cleaning.FreeAsync(pace));
    }, cancel);

    private bool IsElsewhere(Attachment one) => one.Size == 0 || IsBelieved(_records.Find(one.Id));

    private bool IsBelieved(KeptRecord? record) =>
        record?.Peers.Any(yes => yes.HasAll && yes.Day >= _setup.Today - PeerAnswer.Period && yes.Restarts == _records.RestartsOf(yes.Peer)) == true;

    // Brings the hints up to date. An app may ask many times a second, and a peer charges for joining a topic again and again.
    private async Task ShowAsync(IEnumerable<ContentHash> ids)
    {
        if (!_isBegun) return;
        var records = ids.Select(_records.Find).OfType<KeptRecord>().Where(record => record is { IsWhole: true, Here: > 0 }).ToList();
        if (records.Count == 0) return;
        var peersOf = await _turns.Back(_offering.PeersAsync(records));
        await _turns.Back(Task.WhenAll([.. records.Where(record => !(_justShown.Contains(record.Id) && IsBelieved(record))).Select(AskAsync)]));

        async Task AskAsync(KeptRecord record)
        {
            bool isShown = (await _turns.Back(_offering.AskAsync(record, peersOf(record)))).PeerHasAll;
            if (isShown && _justShown.Add(record.Id)) _turns.After(ShownFor, () => _justShown.Remove(record.Id));
        }
    }

    private async Task<List<Attachment>> NamedByAsync(IReadOnlyList<ContentHash> objects)
    {
        var found = new List<Attachment>();
        foreach (var id in objects)
            found.AddRange((await _turns.Back(_names.LookAtAsync(id, [], inFull: true))).References.SelectMany(map => Attachment.FindIn(map).Take(1)));
        return [.. found.OrderBy(one => one.Name, StringComparer.Ordinal).ThenBy(one => one.Id)];
    }

    private async Task<IReadOnlyList<ContentHash>> ObjectsAsync(ContentHash? of)
    {
        if (of is { } one) return [one];
        await _turns.Back(_search.CatchUpAsync(new(_turns, isAwaited: true)));
        return _names.OwnMarked;
    }

    // The state of a large object takes seconds to read. The key of a private one can come without an entry, and so without a mark.
    private bool MayName(ContentHash id) => NamingMarks.Has(_setup.Journal, id) || PrivateObjects.Is(_setup.Journal, id);

    private static readonly TimeSpan ShownWithin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ShownFor = TimeSpan.FromSeconds(1.5);
}
