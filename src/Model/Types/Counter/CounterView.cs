using System.Numerics;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Types.Counter;

/// <summary>The value of a counter at one version.</summary>
/// <param name="Total">The exact sum.</param>
/// <param name="ByAuthor">The sum of each author's additions, by key id in ordinal order. Additions without an author appear only in the total.</param>
public sealed record CounterView(
    [property: JsonConverter(typeof(ExactNumberConverter))] BigInteger Total,
    [property: JsonConverter(typeof(ExactNumbersConverter))] IReadOnlyDictionary<string, BigInteger> ByAuthor);

/// <summary>The difference of a counter between two versions.</summary>
/// <param name="Total">The total at the end version minus the total at the start version.</param>
/// <param name="ByAuthor">The difference for each author whose sum changed.</param>
/// <param name="RevisionBound">A version whose entries have the same effect at the start and at the end. Only later entries were compared.</param>
public sealed record CounterDelta(
    [property: JsonConverter(typeof(ExactNumberConverter))] BigInteger Total,
    [property: JsonConverter(typeof(ExactNumbersConverter))] IReadOnlyDictionary<string, BigInteger> ByAuthor,
    DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Total.IsZero && ByAuthor.Count == 0;
}
