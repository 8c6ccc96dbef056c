namespace Hhs.Actors.Collections;

/// <summary>Marks a numeric property whose concurrent changes add up. If two offline shops each sell one of 10 pens, both end with 8.</summary>
/// <remarks>
/// <see cref="IReplicatedMap{T}.UpdateAsync"/> writes the difference as an addition, and all concurrent additions are summed.
/// Every other write sets the number, and so does a change from or to null.
/// The property must be an <see cref="int"/>, <see cref="long"/> or <see cref="decimal"/> of the item itself, and may be nullable.
/// It has at most 15 digits before the decimal point and 9 after it. The attribute has no effect in a log. Source: docs/data/counters.md.
/// </remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class CounterAttribute : Attribute;
