using Hhs.Protocols.Session;

namespace Hhs.Actors.Attachments;

// Files that would be lost with the whole store, although the check of each single object passes. See OnlyHereAsync for that check.
internal sealed partial class AttachmentKeeper
{
    /// <summary>Counts the attachments that were added here, and that no entry has named and no peer has shown.</summary>
    public Task<int> CountUnnamedAsync() => _turns.RunAsync(async () =>
    {
        await _turns.Back(_names.TryLookAtOwnAsync());
        var unnamed = WholeRecords().Where(record => record.By.Count == 0 && !_names.IsNamed(record.Id) && !record.Peers.Any(answer => answer.HasAll))
            .Select(record => record.Id).ToList();
        // A reference can come and go between two looks, as that of a rejected write does.
        var named = await _turns.Back(_search.EverStoredAsync(unnamed, new(_turns, isAwaited: true)));
        return unnamed.Except(named).Count();
    }, CancellationToken.None);

    /// <summary>Counts the attachments that several objects name, and that no peer of those objects shows now.</summary>
    /// <param name="isCovered">Whether another check covers a file (second) of an object (first). It runs on the keeper's thread.</param>
    public Task<int> CountSharedOnlyHereAsync(Func<ContentHash, ContentHash, bool> isCovered) => _turns.RunAsync(async () =>
    {
        await _turns.Back(_names.TryLookAtOwnAsync());
        var answers = new List<Task<Transfer>>();
        foreach (var record in WholeRecords())
        {
            var namers = _names.NamersOf(record);
            if (namers.Count < 2 || namers.Any(id => isCovered(id, record.Id))) continue;
            var peers = new List<NearPeer>();
            foreach (var id in namers)
            {
                var connected = await _turns.Back(_setup.Peers.PeersAsync(id, _turns.Ended));
                peers.AddRange(await _turns.Back(_names.KeepersAsync(id, connected)));
            }
            answers.Add(_offering.AskAsync(record, peers));
        }
        return (await _turns.Back(Task.WhenAll(answers))).Count(answer => !answer.PeerHasAll);
    }, CancellationToken.None);

    private List<KeptRecord> WholeRecords() => [.. _records.All().Where(record => record is { IsWhole: true, Here: > 0 })];
}
