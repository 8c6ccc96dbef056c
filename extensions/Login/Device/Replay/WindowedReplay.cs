using Hhs.Actors.Objects;
using Hhs.Loop;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Replays a backlog a few writes at a time, so that a further refusal costs only the writes of one window.</summary>
/// <remarks>
/// <para>
/// The windows are written to a copy of the log in memory, with which the server syncs meanwhile. A refused window stays there as an unused branch.
/// The stored log still has the original entries, so the user goes on reading and writing as before.
/// </para>
/// <para>
/// The only lasting output is the <see cref="PendingRefusals"/>. At the end, the <see cref="Replayer"/> runs an ordinary replay with them.
/// A replay is deterministic, so that one writes exactly the entries that the server has saved. For the same reason, this class can end at any time.
/// </para>
/// <para>Use it on the event loop. Source: docs/protocol/checks.md#replay-in-windows.</para>
/// </remarks>
internal sealed class WindowedReplay : ISubstituteLog
{
    private readonly FullCopyDriver _driver;
    private readonly ReplayPlan _plan;
    private readonly PendingRefusals _pending;
    private readonly LocalObject _copy;
    private readonly UndoRecords _undos;
    private readonly ReplayWriter _writer;
    private readonly LogReplay _replay;
    private readonly int[] _originals;
    private readonly DagVersion _kept;   // The stored log without the originals.
    // The written entries that are not refused, each with the position of its original. They form one chain.
    private readonly OrderedDictionary<int, int> _chain = [];
    private readonly SortedSet<int> _unsaved;
    private DagVersion _received;   // The kept version with the entries that the server has sent since.
    private int _next, _lastRefused, _rounds;
    private int _windowSize = WindowSizeMin;

    private WindowedReplay(FullCopyDriver driver, ReplayPlan plan, ServerCollection collection, OpenObjects objects, PendingRefusals pending)
    {
        (_driver, _plan, _pending, _originals) = (driver, plan, pending, [.. plan.Originals]);
        _copy = Replayer.CopyWithout(objects, driver.Id, driver.Local.Replica.Log, []);
        _copy.Durable.AdvanceTo(Log.Count);
        _received = _kept = Log.VersionWithout(plan.Removed.Select(Log.HashOf), Log.Count);
        _unsaved = [.. collection.UnsavedEntriesIn(plan.Source).Except(plan.Originals)];
        _undos = new(objects.Journal, plan.Source);
        _writer = new(_copy, collection.Keys.Current);
        _replay = new(plan, collection.Rules, _undos, _writer) { IsSettled = _ => false };
        _replay.FindEarlierReplays();
    }

    /// <summary>True once no further window follows. The ordinary replay is due then.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>The copy of the object.</summary>
    public ReplicatedObject Target => _writer.Target;

    /// <summary>The entries of <see cref="Target"/> that await their verdicts, oldest first. There is always one, until the replay has ended.</summary>
    public IEnumerable<int> Unsaved => _unsaved;

    public ISyncReplica Entries => _copy.Durable;

    public Position Heads { get; private set; } = Position.Empty;

    /// <summary>Returns the replay that has taken over a driver's sync, or null.</summary>
    public static WindowedReplay? Of(ObjectDriver? driver) => (driver as FullCopyDriver)?.Substitute as WindowedReplay;

    /// <summary>Sends the first window of a plan. Returns false if the plan needs an ordinary replay. All entries of the driver must be stored.</summary>
    public static bool TryStart(FullCopyDriver driver, ReplayPlan plan, ServerCollection collection, OpenObjects objects, PendingRefusals pending)
    {
        List<EntryRefusal> refusals = [.. plan.Refusals];
        bool isWorthIt = plan.Originals.Count > WindowSizeMin && refusals.TrueForAll(IsFinal);
        if (!isWorthIt || plan.Originals.Any(entry => plan.RoleOf(entry) != KeyRole.Current)) return false;
        var replay = new WindowedReplay(driver, plan, collection, objects, pending);
        // Other collections wait for the oldest unsaved write, so the unsaved entries must be in the order of their writes.
        if (replay._unsaved.Any(entry => entry > plan.Originals.Min)) return false;
        if (!replay.TryWriteWindow() || pending.Add(driver.Id, refusals) is not null) return false;
        driver.Substitute = replay;
        replay.SendWindow();
        return true;
    }

    /// <summary>Sends the next window if the server has judged the last one. Returns false if the replay has ended.</summary>
    /// <param name="refusals">The server's new refusals. If the replay ends without storing them, the server repeats them.</param>
    public bool TryContinue(IReadOnlyCollection<EntryRefusal> refusals)
    {
        HasEnded = HasEnded || !refusals.All(CanApply) || !TryAdvance(refusals);
        return !HasEnded;
    }

    public void End() => HasEnded = true;

    public ObjectProtocol.Judged Judge(IReadOnlyList<Entry> offered)
    {
        int count = Log.Count;
        var judged = _copy.Judge(offered);
        _received = Log.MinimalVersionOf([.. _received.Tips, .. Enumerable.Range(count, Log.Count - count)]);
        return judged with { Admitted = [.. judged.Admitted, .. PublishNewEntries()] };
    }

    private DagLog Log => _copy.Replica.Log;

    private int? LastWritten => _chain.Count == 0 ? null : _chain.GetAt(_chain.Count - 1).Key;

    // The other reasons do not reject a write. They ask for its replay with a new key, or for the download of its saved replay.
    private static bool IsFinal(EntryRefusal refusal) => refusal.Reason != RefusalRound.RetiredKeyReason && AlreadySaved.EntryIn(refusal.Reason) is null;

    private bool CanApply(EntryRefusal refusal) => IsFinal(refusal) && Log.TryIndex(refusal.Entry, out int entry) && !Log.Includes(_kept, entry);

    private bool TryAdvance(IEnumerable<EntryRefusal> refusals)
    {
        RemoveSaved();
        var refused = FindInChain(refusals);
        if (refused.Count == 0 && _unsaved.Count > 0) return true;
        if (refused.Count == 0) _windowSize *= 2;
        else if (!TryApply(refused)) return false;
        if (!TryWriteWindow()) return false;
        SendWindow();
        return true;
    }

    private void RemoveSaved()
    {
        var announced = _driver.Sync!.AnnouncedByLastPeer ?? Position.Empty;
        if (!Log.TryVersion(Position.Of([.. announced.Where(Log.Contains)]), out var saved)) return;
        while (_unsaved.Count > 0 && Log.Includes(saved, _unsaved.Min)) _unsaved.Remove(_unsaved.Min);
    }

    // Returns the refusals as if they named the originals. The server can repeat a round, whose entries have then left the chain.
    private List<(int Position, EntryRefusal Refusal)> FindInChain(IEnumerable<EntryRefusal> refusals)
    {
        var found = new List<(int, EntryRefusal)>();
        foreach (var refusal in refusals)
        {
            if (Log.TryIndex(refusal.Entry, out int entry) && _chain.TryGetValue(entry, out int position))
                found.Add((position, refusal with { Entry = Log.HashOf(_originals[position]) }));
        }
        return found;
    }

    private bool TryApply(List<(int Position, EntryRefusal Refusal)> refused)
    {
        var refusals = refused.ConvertAll(each => each.Refusal);
        if (_pending.Add(_driver.Id, refusals) is not null) return false;
        refusals.ForEach(_plan.Add);
        GoBackTo(refused.Min(each => each.Position));
        // The next window is as long as the distance between the last two refusals, plus a minimum.
        // Those distances add up to the backlog, so the work stays linear.
        int last = Math.Max(_lastRefused, refused.Max(each => each.Position));
        (_windowSize, _lastRefused) = (WindowSizeMin + last - _lastRefused, last);
        return ++_rounds < RoundsMax;
    }

    private void GoBackTo(int position)
    {
        while (_next > position) _replay.Forget(_originals[--_next]);
        while (LastWritten is { } entry && _chain[entry] >= position)
        {
            _chain.RemoveAt(_chain.Count - 1);
            _unsaved.Remove(entry);
        }
    }

    // The last window is left to the ordinary replay, which would write it anyway.
    private bool TryWriteWindow()
    {
        if (_originals.Length - _next <= _windowSize) return false;
        for (int end = _chain.Count + _windowSize; _chain.Count < end; _next++)
        {
            if (_next == _originals.Length || !TryWrite(_originals[_next])) return false;
        }
        return true;
    }

    // A refusal must be able to take back exactly the entries from its original on. So a write needs at most one entry, which extends the chain.
    // An undo depends on the outcomes of earlier writes, and the refusal of a reduced undo does not apply to its original.
    private bool TryWrite(int original)
    {
        if (_undos.IsUndo(original)) return false;
        int entry = Log.Count;
        _writer.Heads = WithChain(_kept);
        _replay.Write(original);
        int count = _writer.Replayed[Log.HashOf(original)].Count;
        if (count > 1 || Log.Count != entry + count) return false;
        if (count == 0) return true;
        if (LastWritten is { } previous && !Log.Precedes(previous, entry)) return false;
        _chain.Add(entry, _next);
        _unsaved.Add(entry);
        return true;
    }

    private void SendWindow() => _driver.Announce(new(PublishNewEntries(), [], []));

    private List<ContentHash> PublishNewEntries()
    {
        List<ContentHash> added = [.. Enumerable.Range(_copy.Durable.Count, Log.Count - _copy.Durable.Count).Select(Log.HashOf)];
        _copy.Durable.AdvanceTo(Log.Count);
        Heads = Log.PositionOf(WithChain(_received));
        return added;
    }

    private DagVersion WithChain(DagVersion version) => LastWritten is { } last ? Log.MinimalVersionOf([.. version.Tips, last]) : version;

    /// <summary>The longest time for which the user sees neither the new refusals nor the writes of others.</summary>
    public static readonly TimeSpan DurationMax = TimeSpan.FromSeconds(30);

    private const int WindowSizeMin = 4;
    private const int RoundsMax = 1_024;   // Each round leaves a branch, and each branch makes the log's later entries larger.
}
