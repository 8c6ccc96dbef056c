using System.Numerics;
using Hhs.Actors.Node;
using Hhs.Actors.Spaces;
using Hhs.Model.Json;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Collections;

/// <summary>A transaction that was rolled back, and waits for somebody to retry or dismiss it.</summary>
/// <remarks>Items that cannot be read as their type are left out. Source: docs/review.md.</remarks>
/// <typeparam name="T">The class of the space's members.</typeparam>
public sealed class LostTransaction<T> where T : class
{
    private readonly SpaceHandle _space;
    private readonly T _members;
    private readonly ReviewMessages.Lost _lost;

    internal LostTransaction(SpaceHandle space, T members, ReviewMessages.Lost lost, string reason, bool isOwn) =>
        (_space, _members, _lost, Reason, IsOwn) = (space, members, lost, reason, isOwn);

    /// <summary>The transaction's entry, as <see cref="TransactionOutcome.Entry"/> has named it.</summary>
    public ContentHash Entry => Account.Entry;

    /// <summary>The reason in words: <c>Stock/pen atLeast 1 does not hold; seen: 0</c>.</summary>
    public string Reason { get; }

    /// <summary>Whether this node's identity wrote it. Every node lists it, so let only this one tell the buyer.</summary>
    public bool IsOwn { get; }

    /// <summary>The whole account: author, conditions, operations, winners.</summary>
    public Explanation Account => _lost.Account;

    /// <summary>The items that it would have appended to a log: <c>shop => shop.Sales</c>.</summary>
    public IReadOnlyList<TItem> ItemsOf<TItem>(Func<T, LogMember<TItem>> log) where TItem : notnull
    {
        var member = Given.NotNull(log)(_members);
        return Readable(member.Format, PayloadsFor(member.Log).Select(append => append["value"]).OfType<Literal>());
    }

    /// <summary>The items that it would have inserted into a list.</summary>
    public IReadOnlyList<TItem> ItemsOf<TItem>(Func<T, ListMember<TItem>> list) where TItem : notnull
    {
        var member = Given.NotNull(list)(_members);
        return Readable(member.Format, PayloadsFor(member.List).SelectMany(insert => (insert["items"] as Literal.Array)?.Items.ToArray() ?? []));
    }

    /// <summary>The items of a map that it would have added or changed, whole, as its author saw them afterwards.</summary>
    public IReadOnlyDictionary<string, TItem> ItemsOf<TItem>(Func<T, MapMember<TItem>> map) where TItem : notnull
    {
        var member = Given.NotNull(map)(_members);
        var items = new Dictionary<string, TItem>(StringComparer.Ordinal);
        foreach (var item in StoredItem.From(_lost.Maps.Where(written => written.Member == member.Record.Id).SelectMany(written => written.Fields)))
            if (member.Format.TryRead(item, out var value, out _)) items.Add(item.Key, value);
        return items;
    }

    /// <summary>The amounts that it would have added to counters, by their keys. A decrement is negative.</summary>
    public IReadOnlyDictionary<string, long> AmountsOf(Func<T, CountersMember> counters)
    {
        var member = Given.NotNull(counters)(_members);
        var amounts = new Dictionary<string, long>(StringComparer.Ordinal);
        foreach (var (counter, payload) in Account.Operations)
        {
            if (member.KeyOf(counter.Name) is not { } key || !CounterPayloads.TryReadAmount(payload["amount"], out long amount)) continue;
            amounts[key] = long.CreateSaturating((BigInteger)amounts.GetValueOrDefault(key) + amount);
        }
        return amounts;
    }

    /// <summary>Does it again, on top of all that is known here. Its author and the space's creator may.</summary>
    /// <exception cref="TransactionRefusedException">Its conditions still fail, it is live or answered by now, or it is another node's.</exception>
    public async Task<TransactionOutcome> RetryAsync(CancellationToken cancel = default)
    {
        var retry = await _space.RetryAsync(Entry, cancel).ConfigureAwait(false);
        return new(_space, await _space.ExplainAsync(retry, CancellationToken.None).ConfigureAwait(false));   // it is written by now
    }

    /// <summary>Gives it up. Its author and the space's creator may.</summary>
    /// <exception cref="TransactionRefusedException">It is live or answered by now, or it is another node's.</exception>
    public Task DismissAsync(CancellationToken cancel = default) => _space.DismissAsync(Entry, cancel);

    private IEnumerable<Literal.Map> PayloadsFor(SpaceMember member) =>
        Account.Operations.Where(done => done.Member.Id == member.Id).Select(done => done.Payload);

    private static List<TItem> Readable<TItem>(ItemSerializer<TItem> format, IEnumerable<Literal> literals) where TItem : notnull
    {
        var items = new List<TItem>();
        foreach (var literal in literals) if (format.TryRead(literal, out var item, out _)) items.Add(item);
        return items;
    }
}
