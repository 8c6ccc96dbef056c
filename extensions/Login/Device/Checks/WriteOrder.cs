using Hhs.Loop;
using Hhs.Protocols;

namespace Hhs.Login;

/// <summary>Tells the server when it may refuse a held write: after this device's earlier writes to other collections are saved or rejected.</summary>
/// <remarks>
/// <para>
/// The inputs are the server's <see cref="LoginMessage.Held"/> messages, and the <see cref="UnsavedWrites"/> of all collections.
/// The output is <see cref="LoginMessage.Recheck"/>. The class does nothing while no write is held. Use it on the event loop.
/// </para>
/// <para>
/// The order of writes is that of their stamps, so it survives restarts and replays. Held writes are released one at a time, oldest first,
/// so two collections cannot wait for each other. Source: docs/protocol/checks.md.
/// </para>
/// </remarks>
internal sealed class WriteOrder(ServerLink link, UnsavedWrites unsaved, EventLoop loop)
{
    // A held write outlasts its connection, because the server keeps it for a few seconds.
    private readonly OrderedDictionary<ServerCollection, ContentHash> _held = [];
    private readonly HashSet<ServerCollection> _retried = [];
    private Position _tie = Position.Empty;   // The held writes with equal times, to which _retried belongs.
    private bool _isUpdateScheduled, _isTickScheduled;

    public UnsavedWrites Unsaved => unsaved;

    /// <summary>Returns whether the server holds a write of a collection until this device releases it.</summary>
    public bool IsHeld(ServerCollection collection) => _held.ContainsKey(collection);

    public void OnHeld(ServerCollection collection, ContentHash entry)
    {
        _held[collection] = entry;
        ScheduleUpdate(TimeSpan.Zero);
    }

    public void OnSyncActivity() => ScheduleUpdate(UpdateDelay);

    private void ScheduleUpdate(TimeSpan delay)
    {
        if (_held.Count == 0 || _isUpdateScheduled) return;
        _isUpdateScheduled = true;
        if (delay == TimeSpan.Zero) loop.Post(Update);
        else loop.Schedule(delay, Update);
    }

    private void Update()
    {
        _isUpdateScheduled = false;
        if (!link.IsConnected) return;
        var held = FindHeld();
        if (held.Count > 0) ReleaseOldest(held);
        if (_held.Count == 0 || _isTickScheduled) return;
        _isTickScheduled = true;
        loop.Schedule(TickInterval, OnTick);
    }

    private void OnTick()
    {
        _isTickScheduled = false;
        if (link.IsConnected) unsaved.AddWaitingTime(TickInterval);
        ScheduleUpdate(TimeSpan.Zero);
    }

    private List<UnsavedWrite> FindHeld()
    {
        var held = new List<UnsavedWrite>();
        foreach (var (collection, entry) in _held.ToArray())
        {
            if (unsaved.Find(collection, entry) is { } write) held.Add(write);
            else Release(collection, [entry]);   // The device has dropped the entry.
        }
        return held;
    }

    private void ReleaseOldest(List<UnsavedWrite> held)
    {
        long time = held.Min(write => write.Time);
        var oldest = held.FindAll(write => write.Time == time);
        var first = oldest[0];
        var unjudged = unsaved.FindUnjudged(_held);
        // The server judges the writes of one collection in their order anyway.
        if (oldest.Count == 1) unjudged.RemoveAll(write => write.Collection == first.Collection);
        if (unjudged.Exists(write => write.Time <= time) || TryRetryOneOf(oldest)) return;
        var others = unjudged.Concat(held).Where(write => write.Collection != first.Collection);
        long nextTime = others.Select(write => write.Time).DefaultIfEmpty(long.MaxValue).Min();
        ContentHash[] inOrder = [first.Entry, .. unsaved.FindSuccessors(first, nextTime)];
        var bounds = unsaved.FindBounds(first, inOrder[^1]);
        Release(first.Collection, [.. inOrder.Take(LoginMessage.Recheck.EntriesMax)], bounds);
    }

    // The order of writes with equal times is unknown. So each gets another check before any is refused.
    private bool TryRetryOneOf(List<UnsavedWrite> oldest)
    {
        if (oldest.Count == 1) return false;
        var tie = Position.Of([.. oldest.Select(write => write.Entry).Distinct()]);
        if (!tie.Equals(_tie)) _retried.Clear();
        _tie = tie;
        if (oldest.Find(write => !_retried.Contains(write.Collection)) is not { } next) return false;
        _retried.Add(next.Collection);
        Release(next.Collection, []);
        return true;
    }

    private void Release(ServerCollection collection, ContentHash[] inOrder, BacklogBounds? bounds = null)
    {
        _held.Remove(collection);
        link.Send(new LoginMessage.Recheck(collection.Name, Position.Of(inOrder)) { Bounds = bounds });
    }

    private static readonly TimeSpan UpdateDelay = TimeSpan.FromMilliseconds(10), TickInterval = TimeSpan.FromSeconds(1);
}
