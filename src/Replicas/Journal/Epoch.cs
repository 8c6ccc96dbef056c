namespace Hhs.Actors.Journal;

/// <summary>A fencing token that identifies an object's writer. The store accepts entries only from the writer with the latest epoch.</summary>
/// <remarks>
/// A store's epochs only increase, across all objects, and are never reused. So an epoch of a deleted object is invalid for any later copy.
/// Source: docs/decisions.md.
/// </remarks>
/// <param name="Number">The epoch's number. It is positive if the store issued it.</param>
public readonly record struct Epoch(long Number) : IComparable<Epoch>
{
    /// <summary>The epoch (fencing token) to use for a writer that does not share its store with other processes.</summary>
    /// <remarks>
    /// A shared store replaces this value with the epoch that this process last acquired for the object.
    /// If the process has none yet, the store first makes it the object's writer.
    /// </remarks>
    public static readonly Epoch OfTheProcess;

    /// <inheritdoc/>
    public int CompareTo(Epoch other) => Number.CompareTo(other.Number);
}
