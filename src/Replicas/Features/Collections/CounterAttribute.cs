namespace Hhs.Actors.Collections;

/// <summary>Marks a number of an item to which everybody adds: two shops that each sell one of 10 pens while they are apart end with 8.</summary>
/// <remarks>
/// <see cref="IReplicatedMap{T}.UpdateAsync"/> writes the difference, and all such additions count. Every other write is a count: it sets the number.
/// The property is an <see cref="int"/>, <see cref="long"/> or <see cref="decimal"/> of the item itself, and may be nullable.
/// It has at most 15 digits before the point and 9 behind it. A change from or to null is a count. In a log it has no effect. Source: docs/counters.md.
/// </remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class CounterAttribute : Attribute;
