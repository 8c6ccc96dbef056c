using System.Text;
using Hhs.Model.States;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Parts;

/// <summary>Extent of a part: the ranges of its object that it had at its base.</summary>
/// <param name="ranges">What it had at its base.</param>
/// <param name="description">The same for people: "fields a to f".</param>
internal sealed class HeldPart(IReadOnlyList<HeldRange> ranges, string description) : IHeldPart
{
    /// <summary>What it had at its base.</summary>
    public IReadOnlyList<HeldRange> Ranges => ranges;

    /// <summary>Records of a log that come before those that are here.</summary>
    public int RecordsBefore { get; } = ranges.Where(range => range.Collection == StateNames.Records).Select(range => range.Before).DefaultIfEmpty().Min();

    /// <summary>Whether an index key of the object itself is about something that is here. Those of nested objects never are.</summary>
    public bool Has(Tag tag) => tag.Key switch
    {
        ReplicatedRecord.FieldKey => Covers(StateNames.Fields, Encoding.UTF8.GetBytes(tag.Value)),
        ReplicatedSet.ElementsKey or ReplicatedSet.DeletesKey => tag.ValueAsHash is { } element && Covers(StateNames.Elements, element.ToBytes()),
        _ => !tag.Key.StartsWith("inner-", StringComparison.Ordinal),
    };

    /// <summary>Whether operations cannot be judged by what is here: places in lists and texts are named by entries, which a state does not have.</summary>
    public bool FollowsClaimsOnly { get; } = ranges.Any(range => range.Collection is StateNames.Items or StateNames.Runs);

    /// <summary>Whether an entry on top can be judged by what is here.</summary>
    /// <remarks>After a ref-advance, what is here may be void: nobody knows on which capabilities it was written.</remarks>
    public bool CanFollow(Literal payload) => !FollowsClaimsOnly && (payload as Literal.Map)?.Text("action") != ObjectAuthority.RefAdvance;

    /// <summary>Why an operation cannot be written on top of what is here; null if it can.</summary>
    public Reject? WhyNotWritten(ReplicatedObject obj, Literal.Map operation)
    {
        if (FollowsClaimsOnly)
            return new(RejectCode.Declined, "only the state of the object is here, and lists and texts are changed on top of their log: take the whole object");
        if (!CanFollow(operation))
        {
            return new(
                RejectCode.Declined,
                "a part does not know what else would count under other capabilities: advance the reference where the whole object is");
        }
        if (obj.Describe(operation, default).All(Has)) return null;
        return new(
            RejectCode.Declined,
            $"the operation is about what is not in the part of the object that is here ({description}): take a larger part, or the whole object");
    }

    /// <summary>Says that a part cannot tell.</summary>
    /// <exception cref="NotHeldException">The index key is about something that is not here.</exception>
    public void Require(Tag tag)
    {
        if (!Has(tag)) throw Missing(tag.ValueAsHash is null ? $"'{Reject.Excerpt(tag.Value)}'" : "it");
    }

    /// <summary>What is thrown where something is not here.</summary>
    public NotHeldException Missing(string what) =>
        new($"{what} is not in the part of the object that is here ({description}): take a larger part, or the whole object");

    private bool Covers(string collection, ReadOnlyMemory<byte> key) => ranges.Any(range => range.Collection == collection && range.Covers(key));
}
