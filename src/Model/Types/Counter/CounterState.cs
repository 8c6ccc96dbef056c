using System.Collections.Immutable;
using System.Numerics;
using System.Text;
using Hhs.Model.Types.Members;

namespace Hhs.Model.Types.Counter;

/// <summary>The immutable state of a counter that belongs to a space.</summary>
/// <param name="Total">The exact sum.</param>
public sealed class CounterState(BigInteger Total) : MemberState
{
    // The sum of each author's additions. Authors whose sum is 0 are omitted.
    private ImmutableDictionary<string, BigInteger> _byAuthor = ImmutableDictionary<string, BigInteger>.Empty;

    /// <summary>The exact sum.</summary>
    public BigInteger Total { get; } = Total;

    internal override IEnumerable<StateCollection> Collections => [new(StateNames.Sums, IsKeyed: true, Items) { Find = Find }];

    internal override bool ChecksOnlyFormat => true;

    /// <inheritdoc/>
    public override Reject? Check(Literal.Map operation) => CounterPayloads.Check(operation);

    /// <inheritdoc/>
    public override MemberState? Apply(in MemberOperation operation, out Reject why)
    {
        why = default;
        CounterPayloads.TryReadAmount(operation.Payload["amount"], out long amount);
        return new CounterState(Total + amount) { _byAuthor = operation.Author.Length == 0 ? _byAuthor : WithAmount(operation.Author, amount) };
    }

    /// <inheritdoc/>
    public override MemberCondition? ConditionOf(string kind, Literal argument) =>
        CounterConditions.Of(kind, argument)?.ForMember<CounterState>(state => state.Total);

    private ImmutableDictionary<string, BigInteger> WithAmount(string author, long amount)
    {
        var authorSum = _byAuthor.GetValueOrDefault(author) + amount;
        return authorSum.IsZero ? _byAuthor.Remove(author) : _byAuthor.SetItem(author, authorSum);
    }

    private IEnumerable<StateItem> Items() =>
        _byAuthor.Select(sum => CollectionItems.Sum(CollectionItems.KeyOf(sum.Key), sum.Value)).Prepend(CollectionItems.Sum(default, Total));

    private StateItem? Find(ReadOnlyMemory<byte> key) => key.IsEmpty ? CollectionItems.Sum(key, Total)
        : _byAuthor.TryGetValue(Encoding.UTF8.GetString(key.Span), out var sum) ? CollectionItems.Sum(key, sum) : null;
}
