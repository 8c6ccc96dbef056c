namespace Hhs.Model;

/// <summary>Decides which nodes of a <see cref="Settler{TState}"/> keep their states. Any other state is replayed from an earlier one.</summary>
/// <remarks>The first node, recent nodes, checkpoints and the furthest seal have states.</remarks>
internal sealed class StateCache<TState> where TState : class
{
    private readonly Queue<Settled<TState>> _recent = new();
    private readonly Dictionary<int, Settled<TState>> _checkpoints = [];   // By place. Empty if checkpoints stay forever.
    private (Settled<TState>? Node, TState? State) _seal;

    /// <summary>True if the gaps between checkpoints double with their age. That suits a space that admits entries without reading old states.</summary>
    public bool ThinsCheckpoints { get; set; }

    public bool Has(Settled<TState> node) => node.CachedState is not null || node == _seal.Node;

    public TState? Find(Settled<TState> node)
    {
        if (node.CachedState is { } state) return state;
        return node == _seal.Node ? _seal.State : null;
    }

    /// <summary>Registers a new node, which has its state.</summary>
    public void Add(Settled<TState> node)
    {
        if (node.Seal == node && node.Place >= (_seal.Node?.Place ?? 0)) _seal = (node, node.CachedState);
        if (!node.IsCheckpoint) AddRecent(node, node.CachedState!);
        else if (ThinsCheckpoints && node.Place > 0) AddCheckpoint(node);
    }

    /// <summary>Caches a state, and drops the oldest. The limit covers all orders together, since each concurrent entry leaves one behind.</summary>
    public void AddRecent(Settled<TState> node, TState state)
    {
        node.CachedState = state;
        _recent.Enqueue(node);
        if (_recent.Count > RecentMax) _recent.Dequeue().CachedState = null;
    }

    private void AddCheckpoint(Settled<TState> node)
    {
        foreach (var (place, other) in _checkpoints)
        {
            long lifetime = 4L << int.TrailingZeroCount(place);
            if (place != node.Place && node.Place - place <= lifetime) continue;
            _checkpoints.Remove(place);
            AddRecent(other, other.CachedState!);
        }
        _checkpoints.Add(node.Place, node);
    }

    public const int RecentMax = 2048;
}
