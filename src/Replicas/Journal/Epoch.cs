namespace Hhs.Actors.Journal;

/// <summary>A fencing token that identifies an object's writer. The store accepts entries only from the writer with the latest epoch.</summary>
/// <remarks>
/// A store's epochs only increase, across all objects, and are never reused. So an epoch of a deleted object is invalid for any later copy.
/// Source: docs/internals/decisions.md.
/// </remarks>
/// <param name="Number">The epoch's number. It is positive if the store issued it.</param>
public readonly record struct Epoch(long Number) : IComparable<Epoch>
{
    /// <summary>The placeholder epoch for a writer that does not track epochs itself, as in a store that only one process uses.</summary>
    /// <remarks>
    /// A store that several processes share accepts it too. That store uses the epoch that this process last acquired for the object.
    /// If there is none yet, the store first makes this process the object's writer.
    /// </remarks>
    public static readonly Epoch OfTheProcess;

    /// <inheritdoc/>
    public int CompareTo(Epoch other) => Number.CompareTo(other.Number);
}
