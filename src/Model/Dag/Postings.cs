namespace Hhs.Model;

/// <summary>
/// The list of log entries that have one index tag, or one tag key.
/// The log is split into chains (linear sequences of entries), and the list holds the entries' ascending positions within each chain.
/// </summary>
/// <remarks>Entries must be added in arrival order, which keeps each chain's positions sorted. Adding the same entry twice has no effect.</remarks>
internal struct Postings
{
    private ChainLists? _lists;    // Null while the list has at most one entry, which is then held in _chain and _position.
    private int _chain, _position;

    /// <summary>The number of entries in the list.</summary>
    public int Count { get; private set; }

    /// <summary>The number of chains (linear sequences of log entries) that contain at least one entry of this list.</summary>
    public readonly int ChainCount => _lists?.Chains.Count ?? Count;

    /// <summary>
    /// The list groups its entries by chain (a linear sequence of log entries), in ascending order of chain id.
    /// Returns the chain id of group <paramref name="n"/>.
    /// </summary>
    public readonly int Chain(int n) => _lists is null ? _chain : _lists.Chains[n];

    /// <summary>
    /// The list groups its entries by chain. Returns how many entries in group <paramref name="n"/> come before the given position in their chain.
    /// </summary>
    public readonly int CountBelow(int n, int position)
    {
        if (_lists is not null) return _lists.Positions[n].CountBelow(position);
        return _position < position ? 1 : 0;
    }

    /// <summary>The list groups its entries by chain. Returns the chain position of entry <paramref name="k"/> in group <paramref name="n"/>.</summary>
    public readonly int Position(int n, int k) => _lists is null ? _position : _lists.Positions[n][k];

    /// <summary>Returns true if the list contains the entry at this position of the chain.</summary>
    public readonly bool Contains(int chain, int position)
    {
        if (_lists is null) return Count == 1 && _chain == chain && _position == position;
        int n = _lists.Chains.CountBelow(chain);
        if (n == _lists.Chains.Count || _lists.Chains[n] != chain) return false;
        int k = _lists.Positions[n].CountBelow(position);
        return k < _lists.Positions[n].Count && _lists.Positions[n][k] == position;
    }

    /// <summary>Adds an entry. Its position must not be lower than any position already added for that chain.</summary>
    public void Add(int chain, int position)
    {
        if (Count == 0)
        {
            (_chain, _position, Count) = (chain, position, 1);
            return;
        }
        if (_lists is null)
        {
            if (_chain == chain && _position == position) return;
            _lists = new();
            _lists.Add(_chain, _position);
        }
        if (_lists.Add(chain, position)) Count++;
    }

    private sealed class ChainLists
    {
        public IntList Chains;
        public IntList[] Positions = new IntList[1];

        public bool Add(int chain, int position)
        {
            int n = Chains.CountBelow(chain);
            if (n == Chains.Count || Chains[n] != chain) Insert(n, chain);
            ref var positions = ref Positions[n];
            if (positions.Count > 0 && positions[positions.Count - 1] == position) return false;
            positions.Add(position);
            return true;
        }

        private void Insert(int n, int chain)
        {
            int count = Chains.Count;
            Chains.Insert(n, chain);
            if (count == Positions.Length) Array.Resize(ref Positions, count * 2);
            Array.Copy(Positions, n, Positions, n + 1, count - n);
            Positions[n] = default;
        }
    }
}
