using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Parts;
using Hhs.Model.States;

namespace Hhs.Protocols.Parts;

/// <summary>The part of an object that is here, as <see cref="PartSync"/> uses it.</summary>
/// <remarks>Synchronous, from memory; only what is durable shows here.</remarks>
internal interface IPartReplica
{
    /// <summary>The object's id.</summary>
    ContentHash Id { get; }

    /// <summary>The state that the part was taken from; null before there is one.</summary>
    StateHead? Base { get; }

    /// <summary>The tips of the base, or what was built on them; empty without a base.</summary>
    Position Frontier { get; }

    /// <summary>Whether the entry is a tip of the base, or was admitted on top of it.</summary>
    bool Contains(ContentHash entry);

    /// <summary>What was admitted on top of the base, in that order.</summary>
    IReadOnlyList<Entry> Followed { get; }

    /// <summary>Entries written here of which no state that the part was taken from has been known to have them, in the order written.</summary>
    IReadOnlyList<Entry> OwnUncovered { get; }

    /// <summary>What is to be held.</summary>
    IReadOnlyList<WantedRange> Wanted { get; }

    /// <summary>What was taken from the base.</summary>
    IReadOnlyList<HeldRange> Held { get; }

    /// <summary>Whether something is wanted that was not taken from the base.</summary>
    bool IsLacking { get; }

    /// <summary>Whether the owner trusts a claim.</summary>
    bool Believes(StateClaim claim);
}

/// <summary>Range of a collection that a part is to hold.</summary>
/// <param name="Collection">Its name.</param>
/// <param name="IsKeyed">Whether it has keys.</param>
/// <param name="Range">Which items.</param>
internal sealed record WantedRange(string Collection, bool IsKeyed, StateRange Range)
{
    /// <summary>Whether a range that was taken earlier is what is wanted.</summary>
    public bool IsMetBy(HeldRange held) => held.Collection == Collection && (Range, held.Range) switch
    {
        (StateRange.Keys(var from, var upTo), StateRange.Keys(var heldFrom, var heldUpTo)) =>
            from.Span.SequenceEqual(heldFrom.Span) && upTo.Span.SequenceEqual(heldUpTo.Span),
        var (wanted, was) => wanted == was,
    };
}
