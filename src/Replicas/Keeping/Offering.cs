using Hhs.Actors.Journal;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.Attachments;

/// <summary>Offers to the peers that this device stays connected to, and reminders that keep a relay from dropping what is still named.</summary>
internal sealed class Offering
{
    private readonly KeeperSetup _setup;
    private readonly Turns _turns;
    private readonly KeptRecords _records;
    private readonly NamingObjects _names;
    private readonly Alarm _alarm;
    private readonly PriorityQueue<(ContentHash Id, KeyId Peer), (int Silences, int Pieces, long Number)> _due = new();
    private readonly HashSet<(ContentHash Id, KeyId Peer)> _planned = [];   // due or running
    private readonly Dictionary<KeyId, int> _silences = [];   // in a row, of peers that are kept
    private readonly HashSet<KeyId> _resting = [];   // silent since the last plan
    private readonly HashSet<KeyId> _reminding = [];
    private long _number;
    private int _running;

    public Offering(KeeperSetup setup, Turns turns, KeptRecords records, NamingObjects names)
    {
        (_setup, _turns, _records, _names) = (setup, turns, records, names);
        _alarm = new(turns, () => turns.Start(PlanAllAsync()));
    }

    /// <summary>Whether the names are known, so that reminders leave none out.</summary>
    public bool MayRemind { get; set; }

    public bool IsPlanned(ContentHash id, KeyId peer) => _planned.Contains((id, peer));

    /// <summary>Goes through all notes after a pause.</summary>
    public void PlanAll(TimeSpan after) => _alarm.Set(after);

    /// <summary>Begins the offers that are due of some attachments; answers the peers.</summary>
    public async Task<IReadOnlyList<KeyId>> PlanAsync(Func<IEnumerable<KeptRecord>> records)
    {
        var (peers, today) = (await _turns.Back(_setup.Peers.KeptAsync(_turns.Ended)), _setup.Today);
        foreach (var record in peers.Count == 0 ? [] : records().Where(record => record is { IsWhole: true, Here: > 0, Looks: 0 }))
        {
            foreach (var peer in peers.Where(peer => !_resting.Contains(peer) && record.AnswerOf(peer)?.IsOld(record.Id, today) != false))
            {
                if (_planned.Add((record.Id, peer))) _due.Enqueue((record.Id, peer), (_silences.GetValueOrDefault(peer), record.Here, _number++));
            }
        }
        BeginDue();
        return peers;
    }

    private async Task PlanAllAsync()
    {
        _resting.Clear();
        foreach (var peer in await _turns.Back(PlanAsync(_records.All)))
        {
            if (MayRemind && _reminding.Add(peer)) _turns.Start(RemindAsync(peer));
        }
    }

    private void BeginDue()
    {
        while (_running < AtOnce && _due.TryDequeue(out var offer, out _))
        {
            if (_resting.Contains(offer.Peer))
            {
                _planned.Remove(offer);
                continue;
            }
            _running++;
            _turns.Start(OfferAsync(offer.Id, offer.Peer));
        }
    }

    private async Task OfferAsync(ContentHash id, KeyId peer)
    {
        bool isAnswered = false;
        try
        {
            await _turns.Pause(TimeSpan.Zero);
            var transfer = await _turns.Back(_setup.Peers.OfferAsync(id, peer, _turns.Ended));
            if (transfer.Outcome == TransferOutcome.Silent) return;
            _records.Change(id, record =>
            {
                int noes = transfer.PeerHasAll ? 0 : (record.AnswerOf(peer)?.Noes ?? 0) + 1;
                return record.With(new(peer, _setup.Today, noes, IsFull: transfer.Outcome == TransferOutcome.Declined));
            });
            isAnswered = true;
            _silences.Remove(peer);
        }
        finally
        {
            if (!isAnswered) Rest(peer);
            _planned.Remove((id, peer));
            _running--;
            BeginDue();
        }
    }

    private void Rest(KeyId peer)
    {
        if (!_resting.Add(peer)) return;
        int silences = _silences[peer] = _silences.GetValueOrDefault(peer) + 1;
        PlanAll(TimeSpan.FromMinutes(Math.Min(silences, RestMinutesMax)));
    }

    // The store keeps one day for each peer, and nothing for each reference: thousands may lead to nothing. Whole ones are offered instead.
    private async Task RemindAsync(KeyId peer)
    {
        try
        {
            var (key, today) = (StoreKeys.AttachmentsReminded + peer, _setup.Today);
            int? last = _setup.Journal.TryGetSetting(key, out var day) && day.Length == sizeof(int) ? BitConverter.ToInt32(day.Span) : null;
            if (last == today || _names.All.All(obj => obj.Named.Count == 0)) return;
            var due = _names.All.SelectMany(obj => obj.Named.Keys).Where(id => PeerAnswer.HasOwnDay(id, last ?? today, today)).Distinct().ToList();
            foreach (var id in due.Where(id => _records.Find(id) is not { IsWhole: true }))
            {
                if (await _turns.Back(_setup.Peers.RemindAsync(id, peer, _turns.Ended))) continue;
                Rest(peer);
                return;
            }
            _setup.Journal.PutSetting(key, BitConverter.GetBytes(today));
        }
        finally
        {
            _reminding.Remove(peer);
        }
    }

    private const int AtOnce = 3;
    private const int RestMinutesMax = 10;
}
