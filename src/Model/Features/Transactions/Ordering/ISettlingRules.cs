namespace Hhs.Model.Settling;

/// <summary>The rules by which the settling engine orders and applies entries. The implementation defines what the entries mean.</summary>
/// <typeparam name="TState">The immutable state that entries are applied to.</typeparam>
[EditorBrowsable(Never)] public interface ISettlingRules<TState> where TState : class
{
    /// <summary>Returns the entry's rank, which breaks ties between concurrent entries.</summary>
    Rank RankOf(int entry);

    /// <summary>Returns true if the entry is a seal, which orders its history before all entries that are concurrent with the seal.</summary>
    bool IsSeal(int entry);

    /// <summary>Returns the verdict on an entry at its position in an order, and the state after the entry.</summary>
    /// <param name="entry">The entry's number in the log.</param>
    /// <param name="place">The number of entries before it in the order.</param>
    /// <param name="before">The state after those entries, or null for the first entry.</param>
    /// <param name="authority">The version from which rights are judged.</param>
    (SettledVerdict Verdict, TState After) Settle(int entry, int place, TState? before, DagVersion authority);

    /// <summary>Returns true if the entry's verdict depends on the version from which rights are judged.</summary>
    bool RestsOnAuthority(int entry);

    /// <summary>Returns the entries that take rights away and that only one of the two versions has.</summary>
    IEnumerable<int> BarriersBetween(DagVersion one, DagVersion other);
}
