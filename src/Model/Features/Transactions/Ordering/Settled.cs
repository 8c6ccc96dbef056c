using Hhs.Model.Settling;

namespace Hhs.Model;

/// <summary>
/// A node in the linked list that holds a log's entries in their total order: one entry with its position and outcome.
/// Each node links to the previous one, so the last node represents the whole order.
/// </summary>
/// <remarks>Nodes are immutable, and orders with a common prefix share them.</remarks>
/// <typeparam name="TState">The state that entries are applied to.</typeparam>
internal sealed class Settled<TState> where TState : class
{
    internal Settled(Settled<TState>? before, int entry, bool isSeal, DagVersion authority, SettledVerdict verdict, TState? state)
    {
        (Before, Entry, Authority, Verdict, CachedState) = (before, entry, authority, verdict, state);
        Place = before is null ? 0 : before.Place + 1;
        Seal = isSeal ? this : before?.Seal;
    }

    /// <summary>The previous node, or null for the first entry.</summary>
    public Settled<TState>? Before { get; }

    /// <summary>The entry's number in the log.</summary>
    public int Entry { get; }

    /// <summary>The entry's zero-based position in the order.</summary>
    public int Place { get; }

    /// <summary>The verdict on the entry in this order.</summary>
    public SettledVerdict Verdict { get; }

    /// <summary>The last seal (an entry that makes its history final) at or before this position, or null if there is none.</summary>
    public Settled<TState>? Seal { get; }

    /// <summary>The version that was used to check the author's rights. The check took this version's revokes into account.</summary>
    internal DagVersion Authority { get; }

    /// <summary>The cached state after this entry. Null if it was dropped, and must be recomputed from a nearby earlier node.</summary>
    internal TState? CachedState { get; set; }

    /// <summary>True for every 64th node, which keeps its cached state longer than the others.</summary>
    internal bool IsCheckpoint => Place % CheckpointInterval == 0;

    internal const int CheckpointInterval = 64;
}
