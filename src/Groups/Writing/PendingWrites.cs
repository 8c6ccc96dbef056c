namespace Hhs.Groups;

/// <summary>Decrypts the transactions that wait for a seal, so that members see each other's writes without the sealer. It also sends the outbox.</summary>
internal sealed class PendingWrites
{
    private readonly GroupLogs _logs;
    private readonly OwnKeys _own;
    private readonly Outbox _outbox;
    private readonly IWriteObserver _observer;
    private readonly Dictionary<ContentHash, OpenedWrite> _opened = [];   // By the id of the entry.
    private readonly Dictionary<KeyId, long> _highest = [];
    private ContentHash? _keyEntry;
    private long _cursor;
    private bool _hasDropped;

    public PendingWrites(GroupLogs logs, OwnKeys own, Outbox outbox, IWriteObserver observer)
    {
        (_logs, _own, _outbox, _observer) = (logs, own, outbox, observer);
        logs.Entries.Dropped += _ => _hasDropped = true;
    }

    /// <summary>The number of own writes that are not encrypted into the present chapter yet.</summary>
    public int Unsent => _outbox.Count - _opened.Values.Count(write => _outbox.Find(write.Id) is not null);

    /// <summary>Returns the highest number among a device's pending transactions, or 0.</summary>
    public long HighestOf(KeyId device) => _highest.GetValueOrDefault(device);

    /// <summary>Returns a transaction that is being read as sealed, if it was opened before.</summary>
    public OpenedWrite? Take(ContentHash entry) => _opened.Remove(entry, out var write) ? write : null;

    /// <summary>Hides all pending writes of others. Call it when the final state is replaced.</summary>
    public void Clear()
    {
        foreach (var write in _opened.Values.Where(write => _own.Find(write.Device) is null)) _observer.RemovePending(write.Id);
        _opened.Clear();
        _highest.Clear();
        (_cursor, _hasDropped) = (0, false);
    }

    /// <summary>Shows the new pending transactions. Call it after reading.</summary>
    public void Advance(GroupReader reader)
    {
        if (_hasDropped || _keyEntry != reader.PresentSeed?.Entry) Clear();
        _keyEntry = reader.PresentSeed?.Entry;
        if (reader.PresentSeed?.Key is not { } key) return;
        foreach (var pending in _logs.Entries.List.After(_cursor))
        {
            if (pending.Entry.Body is not ChapterEntry.Transaction || _opened.ContainsKey(pending.Entry.Id)) continue;
            if (OpenedWrite.TryOpen(_logs.Group, pending.Entry, key) is { } write) Show(pending.Entry, write, reader.Final!);
        }
        _cursor = _logs.Entries.List.LastNumber;
    }

    /// <summary>Encrypts the outbox into the present chapter, in order, as far as there is room.</summary>
    public void Send(FinalState current, byte[] key)
    {
        _outbox.CheckQuotes(current.State.Items, HighestOf);
        var chapter = _logs.Roster.Present.Id;
        foreach (var device in _outbox.Devices.Select(_own.Find).OfType<MemberSecret>().Select(secret => secret.Signing))
        {
            foreach (var write in _outbox.After(device.KeyId, Math.Max(HighestOf(device.KeyId), current.NumberOf(device.KeyId))))
            {
                if (!_logs.Entries.HasRoomFor(device.KeyId)) break;
                if (write.Number <= HighestOf(device.KeyId)) continue;
                if (write.Id == _outbox.Unsent) _outbox.Unsent = null;
                var transaction = TransactionCipher.Encrypt(write.Plain, chapter, _logs.Entries.Claims.TipOf(device.KeyId) ?? chapter, key);
                bool isQuiet = GroupTransactions.IsTyping(write.Transaction) && _logs.Roster.Present.Format > GroupLimits.FirstFormat;
                var entry = GroupEntry.Sign(_logs.Group, transaction with { IsQuiet = isQuiet }, device);
                if (_logs.TryAddPending(entry, null) is not null) break;
                (_opened[entry.Id], _highest[device.KeyId]) = (write, write.Number);
            }
        }
    }

    private void Show(GroupEntry entry, OpenedWrite write, FinalState current)
    {
        if (write.Format > _logs.Roster.Present.Format) return;
        if (write.Number <= Math.Max(HighestOf(write.Device), current.NumberOf(write.Device))) return;
        (_opened[entry.Id], _highest[write.Device]) = (write, write.Number);

        // A device that was restored from a backup gets its later writes back from its peers.
        if (_own.Find(write.Device) is not null) _outbox.Restore(write);
        else _observer.AddPending(write.At(_logs.Roster, _logs.Roster.Head.Number, isOwn: false));
    }
}
