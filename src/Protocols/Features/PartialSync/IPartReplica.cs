namespace Hhs.Protocols;

/// <summary>The local partial copy of an object, as <see cref="PartSync"/> reads it.</summary>
/// <remarks>All members are synchronous and read from memory. They show only data that is durably stored.</remarks>
internal interface IPartReplica
{
    /// <summary>The object's id.</summary>
    ContentHash Id { get; }

    /// <summary>The snapshot that the partial copy is based on, or null before the first download.</summary>
    StateHead? Base { get; }

    /// <summary>The current heads of the partial copy's log. Empty until the first snapshot is downloaded.</summary>
    Position Frontier { get; }

    /// <summary>Returns true if the entry is a head of the snapshot that the partial copy starts from, or was applied after that snapshot.</summary>
    bool Contains(ContentHash entry);

    /// <summary>The entries applied after the snapshot that the partial copy starts from, in the order applied.</summary>
    IReadOnlyList<Entry> Followed { get; }

    /// <summary>The locally written entries that no downloaded snapshot is known to include yet, in the order written.</summary>
    IReadOnlyList<Entry> UnconfirmedWrites { get; }

    /// <summary>The ranges that the partial copy should hold.</summary>
    IReadOnlyList<WantedRange> Wanted { get; }

    /// <summary>The ranges that were downloaded from the base snapshot.</summary>
    IReadOnlyList<SnapshotRange> Held { get; }

    /// <summary>Whether the partial copy should hold a range of items that it has not downloaded yet.</summary>
    bool HasMissingRanges { get; }

    /// <summary>Returns true if this node trusts the signed snapshot.</summary>
    bool Trusts(SignedSnapshot claim);
}

/// <summary>A range of a collection that a partial copy should hold.</summary>
/// <param name="Collection">The name of the collection.</param>
/// <param name="IsKeyed">Whether the collection's items have keys.</param>
/// <param name="Range">The items to hold.</param>
internal sealed record WantedRange(string Collection, bool IsKeyed, StateRange Range)
{
    /// <summary>Returns true if a downloaded range has the same collection and bounds as this range.</summary>
    public bool IsMetBy(SnapshotRange held) => held.Collection == Collection && (Range, held.Range) switch
    {
        (StateRange.Keys(var from, var upTo), StateRange.Keys(var heldFrom, var heldUpTo)) =>
            from.Span.SequenceEqual(heldFrom.Span) && upTo.Span.SequenceEqual(heldUpTo.Span),
        var (wanted, was) => wanted == was,
    };
}
