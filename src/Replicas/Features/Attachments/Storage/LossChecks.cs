using Hhs.Model.Identity;
using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

/// <summary>Checks for attachments whose only copy is on this device, and which would be lost with an object or with the whole store.</summary>
internal sealed class LossChecks(
    KeeperSetup setup, Turns turns, KeptRecords records, NamingObjects names,
    StoreSearch search, Offering offering, AttachmentInventory inventory, RemoteCopies copies)
{
    /// <summary>Returns the attachments that no other local object refers to, and that none of the object's peers confirms now.</summary>
    public async Task<IReadOnlyList<Attachment>> OnlyHereAsync(ContentHash of)
    {
        if (!inventory.MayName(of) || setup.IsOfOthers(of)) return [];
        var files = await turns.Back(inventory.NamedByAsync([of]));
        await turns.Back(names.TryLookAtOwnAsync());
        var connected = await turns.Back(setup.Peers.PeersAsync(of, turns.Ended));
        var peers = files.Count == 0 ? [] : await turns.Back(names.KeepersAsync(of, connected));
        var asked = new List<(Attachment Attachment, Task<Transfer> Answer)>();
        foreach (var file in files.DistinctBy(file => file.Id).Where(file => !names.All.Any(obj => obj.Id != of && obj.Named.ContainsKey(file.Id))))
        {
            var record = records.Find(file.Id) is { IsWhole: true } noted ? noted : records.AsStored(file.Id, null);
            if (record is { IsWhole: true, Here: > 0 }) asked.Add((file, offering.AskAsync(record, peers)));
        }
        await turns.Back(Task.WhenAll(asked.Select(one => one.Answer)));
        return [.. asked.Where(one => !one.Answer.Result.PeerHasAll).Select(one => one.Attachment)];
    }

    /// <summary>Counts an object's complete attachments that a peer has not confirmed, and asks the peer again for the next count.</summary>
    public async Task<int> UnsavedAsync(
        ContentHash of, KeyId peer, Dictionary<ContentHash, int> saved, IReadOnlySet<ContentHash> ignored, bool canAsk)
    {
        // Ignore a failure: a full store refuses to update records, but the references have been read by then.
        await turns.Back(Task.WhenAny(names.LookAtNewsAsync(of)));
        // A peer that has restarted may have been restored from a backup, so its earlier answers are invalid.
        await turns.Back(offering.KeptAsync());
        int restarts = records.RestartsOf(peer);
        var open = (names.Find(of)?.Named.Keys.Except(ignored) ?? []).Where(id => saved.GetValueOrDefault(id, -1) != restarts);
        var unsaved = new List<ContentHash>();
        foreach (var record in open.Select(records.Find).OfType<KeptRecord>().Where(record => record is { IsWhole: true, Here: > 0 }))
        {
            if (record.AnswerOf(peer) is { HasAll: true } yes && (yes.Restarts == restarts || !canAsk)) saved[record.Id] = yes.Restarts;
            else unsaved.Add(record.Id);
        }
        if (canAsk) turns.Start(copies.RefreshAsync(unsaved.Where(id => !offering.IsPlanned(id, peer))));
        return unsaved.Count;
    }

    /// <summary>Counts the attachments that were added locally, that no entry has ever referred to, and that no peer has confirmed.</summary>
    /// <remarks><see cref="OnlyHereAsync"/> misses these attachments, because they belong to no object.</remarks>
    public async Task<int> CountUnnamedAsync()
    {
        await turns.Back(names.TryLookAtOwnAsync());
        var unnamed = WholeRecords().Where(record => record.By.Count == 0 && !names.IsNamed(record.Id) && !record.Peers.Any(answer => answer.HasAll))
            .Select(record => record.Id).ToList();
        // Search the history too, because a reference may be added and removed between two scans, for example by a rejected write.
        var named = await turns.Back(search.EverStoredAsync(unnamed, new(turns, isAwaited: true)));
        return unnamed.Except(named).Count();
    }

    /// <summary>Counts the attachments that several objects refer to, and that no peer of those objects confirms now.</summary>
    /// <remarks><see cref="OnlyHereAsync"/> misses these attachments, because dropping a single object would not lose them.</remarks>
    public async Task<int> CountSharedOnlyHereAsync(Func<ContentHash, ContentHash, bool> isCovered)
    {
        await turns.Back(names.TryLookAtOwnAsync());
        var answers = new List<Task<Transfer>>();
        foreach (var record in WholeRecords())
        {
            var namers = names.NamersOf(record);
            if (namers.Count < 2 || namers.Any(id => isCovered(id, record.Id))) continue;
            var peers = new List<NearPeer>();
            foreach (var id in namers)
            {
                var connected = await turns.Back(setup.Peers.PeersAsync(id, turns.Ended));
                peers.AddRange(await turns.Back(names.KeepersAsync(id, connected)));
            }
            answers.Add(offering.AskAsync(record, peers));
        }
        return (await turns.Back(Task.WhenAll(answers))).Count(answer => !answer.PeerHasAll);
    }

    private List<KeptRecord> WholeRecords() => [.. records.All().Where(record => record is { IsWhole: true, Here: > 0 })];
}
