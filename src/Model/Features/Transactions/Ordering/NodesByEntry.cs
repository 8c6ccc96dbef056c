namespace Hhs.Model;

/// <summary>Finds the nodes of one order by their entries.</summary>
/// <remarks>
/// It indexes the order from its end, and only as far as needed, because most queries are about recent entries.
/// A review can reach far back, and a browser fills arrays much faster than a dictionary.
/// </remarks>
/// <param name="last">The last node of the order.</param>
/// <param name="entries">The length of the log.</param>
internal sealed class NodesByEntry<TState>(Settled<TState> last, int entries) where TState : class
{
    private readonly Settled<TState>?[]?[] _pages = new Settled<TState>?[]?[(entries >> PageBits) + 1];
    private Settled<TState>? _unindexed = last;   // The last node that is in no page yet.

    /// <summary>Returns the node of an entry, which must be in the order.</summary>
    public Settled<TState> Find(int entry)
    {
        if (_pages[entry >> PageBits]?[entry & PageMask] is { } known) return known;
        while (true)
        {
            var node = _unindexed!;
            var page = _pages[node.Entry >> PageBits] ??= new Settled<TState>?[PageMask + 1];
            page[node.Entry & PageMask] = node;
            _unindexed = node.Before;
            if (node.Entry == entry) return node;
        }
    }

    private const int PageBits = 9, PageMask = (1 << PageBits) - 1;
}
