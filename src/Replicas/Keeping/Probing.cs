using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

/// <summary>Questions whether a peer has an attachment now. Peers that fetch or delete one do not say so.</summary>
/// <remarks>They are asked only when somebody wants to know, so a connection costs nothing for each attachment.</remarks>
internal sealed class Probing(KeeperSetup setup, Turns turns, KeptRecords records, Offering offering)
{
    private readonly Dictionary<ContentHash, Task> _probes = [];   // running, or ended a moment ago
    private readonly Task[] _lanes = [Task.CompletedTask, Task.CompletedTask, Task.CompletedTask];
    private int _next;

    /// <summary>When a peer was last found to have one.</summary>
    public TimeSpan LastFound { get; private set; }

    /// <summary>The first day whose answers are still believed. A peer that this device stays connected to is asked again within that time.</summary>
    public int BelievedSince => setup.Today - PeerAnswer.Period;

    public bool IsRunning(ContentHash id) => _probes.GetValueOrDefault(id) is { IsCompleted: false };

    /// <summary>Asks the connected peers, unless that has just been done, or one has shown it since some day. The task ends with the last answer.</summary>
    public Task ProbeAsync(KeptRecord record, int since)
    {
        if (!record.IsWhole || record.IsElsewhereSince(since)) return Task.CompletedTask;
        if (_probes.TryGetValue(record.Id, out var running)) return running;
        int lane = _next = (_next + 1) % _lanes.Length;
        var probe = _lanes[lane] = _probes[record.Id] = AskAsync(record.Id, since, _lanes[lane]);
        turns.Start(probe);
        return probe;
    }

    private async Task AskAsync(ContentHash id, int since, Task before)
    {
        try
        {
            await turns.Back(Task.WhenAny(before));
            var peers = new List<KeyId>(await turns.Back(setup.Peers.KeptAsync(turns.Ended)));
            foreach (var obj in records.Find(id)?.By ?? []) peers.AddRange(await turns.Back(setup.Peers.TakingPartAsync(obj, turns.Ended)));
            foreach (var peer in peers.Distinct().Take(PeersMax))
            {
                if (records.Find(id) is not { } record || record.IsElsewhereSince(since)) return;
                if (offering.IsPlanned(id, peer) || record.AnswerOf(peer) is { IsFull: true }) continue;
                var transfer = await turns.Back(setup.Peers.OfferAsync(id, peer, turns.Ended));
                if (transfer.PeerHasAll)
                {
                    records.Change(id, old => old.With(new(peer, setup.Today)));
                    LastFound = turns.Now;
                }
                else if (transfer.Outcome != TransferOutcome.Silent && record.AnswerOf(peer) is { HasAll: true })
                {
                    records.Change(id, old => old.With(new(peer, setup.Today, Noes: 1, IsFull: transfer.Outcome == TransferOutcome.Declined)));
                }
            }
        }
        finally
        {
            turns.After(Apart, () => _probes.Remove(id));
        }
    }

    private const int PeersMax = 8;
    private static readonly TimeSpan Apart = TimeSpan.FromMilliseconds(500);
}
