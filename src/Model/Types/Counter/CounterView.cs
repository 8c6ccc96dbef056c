using System.Numerics;
using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Types.Counter;

/// <summary>A counter at a version.</summary>
/// <param name="Total">The exact sum.</param>
/// <param name="ByAuthor">The sum of each author's adds, by key id in ordinal order; adds without author are in the total only.</param>
public sealed record CounterView(
    [property: JsonConverter(typeof(ExactNumberConverter))] BigInteger Total,
    [property: JsonConverter(typeof(ExactNumbersConverter))] IReadOnlyDictionary<string, BigInteger> ByAuthor);

/// <summary>Difference of a counter between two versions.</summary>
/// <param name="Total">End minus start.</param>
/// <param name="ByAuthor">The same for each author whose sum differs.</param>
/// <param name="RevisionBound">A version below which nothing differs.</param>
public sealed record CounterDelta(
    [property: JsonConverter(typeof(ExactNumberConverter))] BigInteger Total,
    [property: JsonConverter(typeof(ExactNumbersConverter))] IReadOnlyDictionary<string, BigInteger> ByAuthor,
    DagVersion RevisionBound) : ObjectDelta(RevisionBound)
{
    /// <inheritdoc/>
    public override bool IsEmpty => Total.IsZero && ByAuthor.Count == 0;
}
