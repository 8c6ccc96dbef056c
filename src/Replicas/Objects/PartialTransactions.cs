namespace Hhs.Replicas;

/// <summary>Holds the received parts of a map's transaction back until the last one has arrived, so that all are judged and stored together.</summary>
/// <remarks>
/// <para>
/// The sync counts the held entries as being validated, and goes on to fetch their successors. If those do not come, it gets the entries back.
/// Any other successor releases an incomplete transaction, because stored logs can have a write after any part.
/// </para>
/// <para>Threading: not thread-safe. Source: docs/protocol/row-transactions.md#parts.</para>
/// </remarks>
/// <param name="now">Returns the time elapsed since an arbitrary fixed start.</param>
/// <param name="carryOut">Carries out each effect.</param>
internal sealed class PartialTransactions(Func<TimeSpan> now, Action<ObjectEffect> carryOut)
{
    private readonly Dictionary<ContentHash, Held> _byPart = [];
    private readonly HashSet<Held> _held = [];
    private object? _sync;
    private long _bytes;
    private bool _isTimerArmed;

    /// <summary>The longest wait for the next part.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>The size beyond which a transaction counts as incomplete. No writer of this library reaches it.</summary>
    public const int BytesMax = 4 << 20;

    /// <summary>The size beyond which all held entries are given back.</summary>
    public const int TotalBytesMax = 32 << 20;

    /// <summary>Takes entries in topological order, and returns those that can be judged now, in such an order.</summary>
    /// <param name="offered">The entries.</param>
    /// <param name="from">The sync that has sent them.</param>
    public IReadOnlyList<Entry> Pass(IReadOnlyList<Entry> offered, object from)
    {
        if (_held.Count == 0 && !offered.Any(entry => TransactionPart.In(entry.Payload) is not null)) return offered;
        _sync = from;
        var ready = new List<Entry>();
        foreach (var entry in offered) Add(entry, ready);
        // The sync limits its own buffer, but it can drop entries that are held here.
        if (_bytes > TotalBytesMax) GiveBack([.. _held]);
        ArmTimer();
        return ready;
    }

    public void OnTimer()
    {
        _isTimerArmed = false;
        GiveBack([.. _held.Where(held => held.Deadline <= now())]);
        ArmTimer();
    }

    private sealed class Held
    {
        public List<Entry> Parts { get; } = [];

        public int Bytes { get; set; }

        public TimeSpan Deadline { get; set; }
    }

    private void Add(Entry entry, List<Entry> ready)
    {
        // The sync has dropped the entry with its successors, and has fetched it again.
        if (_byPart.TryGetValue(entry.Hash, out var stale)) Remove(stale);
        Held? continued = null;
        foreach (var previous in entry.Header.PrevEntryHashes)
        {
            if (!_byPart.TryGetValue(previous, out var held)) continue;
            if (TransactionPart.Follows(entry, held.Parts[^1])) continued = held;
            else ready.AddRange(Remove(held));
        }
        if (TransactionPart.In(entry.Payload) is not { } part)
        {
            ready.Add(entry);
            return;
        }
        var transaction = Hold(entry, continued ?? new());
        if (part.IsLast || transaction.Bytes > BytesMax) ready.AddRange(Remove(transaction));
    }

    private Held Hold(Entry part, Held held)
    {
        int bytes = (part.CanonicalText ?? JsonText.Write(part.Payload)).Length;
        held.Parts.Add(part);
        (held.Bytes, held.Deadline) = (held.Bytes + bytes, now() + Timeout);
        _bytes += bytes;
        _held.Add(held);
        return _byPart[part.Hash] = held;
    }

    private List<Entry> Remove(Held held)
    {
        foreach (var part in held.Parts) _byPart.Remove(part.Hash);
        _held.Remove(held);
        _bytes -= held.Bytes;
        return held.Parts;
    }

    private void GiveBack(Held[] transactions)
    {
        ContentHash[] entries = [.. transactions.SelectMany(Remove).Select(part => part.Hash)];
        if (entries.Length > 0) carryOut(new ObjectEffect.Gossip(new([], [], []) { Postponed = entries }, _sync));
    }

    private void ArmTimer()
    {
        if (_isTimerArmed || _held.Count == 0) return;
        _isTimerArmed = true;
        carryOut(new ObjectEffect.ArmTimer(ObjectTimer.Parts, TimerInterval));
    }

    private static readonly TimeSpan TimerInterval = TimeSpan.FromSeconds(5);
}
