namespace Hhs.Model.Types.Sealed;

/// <summary>Bounds the predecessors that decrypted entries have beyond those of their encrypted entries.</summary>
/// <remarks>
/// An entry after a merge without content inherits all heads of that merge, although it names only one predecessor.
/// An honest device merges each entry at most once, because its later writes follow its earlier ones. The budget is local, and no verdict.
/// </remarks>
internal sealed class PredecessorBudget
{
    private readonly Dictionary<string, long> _byAuthor = [];
    private long _total;

    /// <summary>The device of the latest entry that had to wait, or null if none had to.</summary>
    public string? ExceededBy { get; private set; }

    /// <summary>Counts an entry's additional predecessors. Returns false, and counts nothing, if the entry must wait.</summary>
    /// <param name="author">The device that has signed the entry.</param>
    /// <param name="predecessors">The number of additional predecessors.</param>
    /// <param name="entries">The number of entries in the encrypted log.</param>
    public bool TrySpend(string author, int predecessors, int entries)
    {
        if (predecessors <= FreePerEntry) return true;
        long own = _byAuthor.GetValueOrDefault(author) + predecessors;
        long allowance = (long)FreePerEntry * entries;
        if (own > allowance || _total + predecessors > TotalMax + allowance)
        {
            ExceededBy = author;
            return false;
        }
        _byAuthor[author] = own;
        _total += predecessors;
        return true;
    }

    private const int FreePerEntry = 16;
    // Enough for 2,000 devices that all write on the same 2,000 heads.
    private const long TotalMax = 4_000_000;
}
