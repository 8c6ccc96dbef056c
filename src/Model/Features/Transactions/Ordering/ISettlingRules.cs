using Hhs.Model.Settling;

namespace Hhs.Model;

/// <summary>
/// The rules with which <c>Settler</c> puts a log's entries into a total order and applies them. The implementation defines what the entries mean.
/// </summary>
/// <typeparam name="TState">The immutable state that entries are applied to.</typeparam>
internal interface ISettlingRules<TState> where TState : class
{
    /// <summary>Returns the entry's rank, which breaks ties between concurrent entries.</summary>
    Rank RankOf(int entry);

    /// <summary>
    /// Returns true if the entry is a seal. A seal makes its history final: all of that history is ordered before any entry that is concurrent with the seal.
    /// </summary>
    bool IsSeal(int entry);

    /// <summary>Applies an entry at its position in the order, or rolls it back. Returns that outcome, and the state after the entry.</summary>
    /// <param name="entry">The entry's number in the log.</param>
    /// <param name="place">The number of entries before it in the order.</param>
    /// <param name="before">The state after those entries, or null for the first entry.</param>
    /// <param name="authority">The version whose revokes are taken into account when the author's rights are checked.</param>
    (SettledVerdict Verdict, TState After) Settle(int entry, int place, TState? before, DagVersion authority);

    /// <summary>Returns true if the entry's outcome can change when entries that take rights away, such as concurrent revokes, become known.</summary>
    bool RestsOnAuthority(int entry);

    /// <summary>Returns the entries that take rights away and that only one of the two versions has.</summary>
    IEnumerable<int> BarriersBetween(DagVersion one, DagVersion other);
}
