namespace Hhs.Actors.Collections;

/// <summary>Marks a numeric property whose concurrent changes add up. If two offline shops each sell one of 10 pens, both end with 8.</summary>
/// <remarks>
/// <see cref="IReplicatedMap{T}.UpdateAsync"/> writes the difference as an addition, and all concurrent additions are summed.
/// Every other write sets the number, and so does a change from or to null.
/// The property must be an <see cref="int"/>, <see cref="long"/> or <see cref="decimal"/> of the item itself, and may be nullable.
/// It has at most 15 digits before the decimal point and 9 after it. The attribute has no effect in a log.
/// If concurrent additions exceed the range of an <see cref="int"/>, the item becomes unreadable, so use <see cref="long"/> for large numbers.
/// A sum loses its trailing zeros: 1.10 + 1.10 is 2.2. A page gets a string if a JavaScript number cannot hold all digits.
/// If an item lacks the property, C# starts from the property's default, and a page's <c>increment</c> from 0. That call leaves null unchanged.
/// After a rename with <see cref="FormerNamesAttribute"/>, existing items keep the old stored name, so that old and new additions still add up.
/// Source: docs/data/counters.md.
/// </remarks>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Field | AttributeTargets.Parameter)]
public sealed class CounterAttribute : Attribute;
