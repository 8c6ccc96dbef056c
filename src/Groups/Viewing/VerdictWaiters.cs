using Hhs.Actors.Objects;
using Hhs.Replicas;

namespace Hhs.Groups;

/// <summary>The subscribers of <see cref="SpaceMessages.FateOf"/>, by their writes. A change visits only those whose write it concerns.</summary>
internal sealed class VerdictWaiters
{
    private readonly GroupView _view;
    private readonly Action<ObjectEffect> _emit;
    private readonly Dictionary<object, ContentHash> _writeOf = [];
    private readonly Dictionary<ContentHash, HashSet<object>> _waitersOf = [];
    private HashSet<ContentHash> _due = [];
    private ViewFrame? _seen;   // The frame that all waiters know.

    public VerdictWaiters(GroupView view, Action<ObjectEffect> emit)
    {
        (_view, _emit) = (view, emit);
        view.OnFateChanged = OnFateChanged;
    }

    public IReadOnlyCollection<object> All => _writeOf.Keys;

    /// <summary>Adds a waiter. The others must have been notified.</summary>
    /// <param name="waiter">The waiter.</param>
    /// <param name="write">Its write.</param>
    /// <param name="isResumed">True if it may have missed a change. The next notification then has the present verdict.</param>
    public void Add(object waiter, ContentHash write, bool isResumed)
    {
        Remove(waiter);
        _writeOf.Add(waiter, write);
        if (!_waitersOf.TryGetValue(write, out var waiters)) _waitersOf.Add(write, waiters = []);
        waiters.Add(waiter);
        if (_view.IsReady) _seen ??= _view.Show();
        if (isResumed) _due.Add(write);
        else _emit(new ObjectEffect.Answer(waiter, new ObjectProtocol.Subscribed(_view.Version)));
    }

    public void Remove(object waiter)
    {
        if (!_writeOf.Remove(waiter, out var write)) return;
        _waitersOf[write].Remove(waiter);
        if (_waitersOf[write].Count == 0) _waitersOf.Remove(write);
        if (_writeOf.Count == 0) _seen = null;
    }

    public void Notify()
    {
        if (_writeOf.Count == 0 || !_view.IsReady) return;
        var now = _view.Show();
        if (now == _seen && _due.Count == 0) return;

        // A pending write can get another verdict from any write that comes before it.
        foreach (var fate in FrameDelta.FatesBetween(_seen, now).Where(fate => fate.After is not null)) OnFateChanged(fate.Entry);
        var due = _due;
        (_seen, _due) = (now, []);
        foreach (var write in due)
        {
            if (!_waitersOf.TryGetValue(write, out var waiters) || now.Log.ExplainVerdict(now, write) is not { } explanation) continue;
            // The effects may add or remove waiters.
            foreach (object waiter in waiters.ToArray()) _emit(new ObjectEffect.Notify(waiter, explanation) { Reached = now.Baseline.Version });
        }
    }

    private void OnFateChanged(ContentHash? write)
    {
        if (write is not { } id) _due.UnionWith(_waitersOf.Keys);
        else if (_waitersOf.ContainsKey(id)) _due.Add(id);
    }
}
