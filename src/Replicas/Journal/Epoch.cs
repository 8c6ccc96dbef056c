namespace Hhs.Actors.Journal;

/// <summary>A fencing token that identifies an object's writer. The store accepts entries only from the writer with the latest epoch.</summary>
/// <remarks>
/// A store's epochs only increase, across all objects, and are never reused. So an epoch of a deleted object is invalid for any later copy.
/// Source: docs/decisions.md.
/// </remarks>
/// <param name="Number">The epoch's number. It is positive if the store issued it.</param>
public readonly record struct Epoch(long Number) : IComparable<Epoch>
{
    /// <summary>The epoch of a writer that does not share its store with other processes.</summary>
    /// <remarks>A shared store treats it as the last epoch that this process acquired. If there is none yet, the store acquires the object.</remarks>
    public static readonly Epoch OfTheProcess;

    /// <inheritdoc/>
    public int CompareTo(Epoch other) => Number.CompareTo(other.Number);
}
