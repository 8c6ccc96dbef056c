using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;
using Hhs.Model.Settling;

namespace Hhs.Model.Types.Space;

/// <summary>Explains why an entry of a space was applied or rolled back. It holds only data, so the caller chooses the wording.</summary>
/// <param name="Entry">The entry's hash.</param>
/// <param name="Action">The kind of entry: create, member, op, transact, resolve or seal.</param>
/// <param name="Author">The key id of the author. Empty for the create entry.</param>
/// <param name="Verdict">The entry's outcome, with the reason if it is not live.</param>
/// <param name="IsFinal">True if the verdict can no longer change.</param>
public sealed record Explanation(ContentHash Entry, string Action, string Author, SettledVerdict Verdict, bool IsFinal)
{
    /// <summary>
    /// The entry's conditions, exactly as written. If the entry retries or dismisses a transaction, these are that transaction's conditions.
    /// </summary>
    public IReadOnlyList<Literal> Require { get; init; } = [];

    /// <summary>The operations that the entry applies, or would have applied.</summary>
    [JsonConverter(typeof(MemberOperationsConverter))]
    public IReadOnlyList<(MemberDefinition Member, Literal.Map Payload)> Operations { get; init; } = [];

    /// <summary>The transaction that this entry retries or dismisses, or null for any other kind of entry.</summary>
    public ContentHash? Transaction { get; init; }

    /// <summary>The conflicting entries that may have caused this entry to be rolled back.</summary>
    /// <remarks>
    /// A listed entry is applied before this entry, and can make the failed condition false.
    /// This entry's author did not see its effect, because it was concurrent or was rolled back at that time.
    /// Concurrent entries that take away a needed capability are listed too.
    /// If a rule has failed, these are the concurrent writes of the refused item, or else amendments and writes of the items that it names.
    /// </remarks>
    public Named Winners { get; init; } = Named.None;

    /// <summary>
    /// The rolled-back entries that this entry may have relied on.
    /// For example, this entry's condition fails on a counter, and an earlier addition to that counter was rolled back.
    /// Only entries in this entry's history are listed.
    /// </summary>
    public Named Lost { get; init; } = Named.None;
}

/// <summary>A truncated list of entry hashes, with the total count.</summary>
/// <param name="First">The first entries in the settled order, at most <see cref="Limits.WinnersMax"/>.</param>
/// <param name="Count">The total number of entries.</param>
public sealed record Named(IReadOnlyList<ContentHash> First, int Count)
{
    /// <summary>The empty list.</summary>
    public static readonly Named None = new([], 0);
}
