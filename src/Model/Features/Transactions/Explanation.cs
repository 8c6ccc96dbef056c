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
    /// <summary>The entry's conditions, exactly as written. For a resolve, these are the conditions of its transaction.</summary>
    public IReadOnlyList<Literal> Require { get; init; } = [];

    /// <summary>The operations that the entry applies, or would have applied.</summary>
    [JsonConverter(typeof(MemberOperationsConverter))]
    public IReadOnlyList<(MemberDefinition Member, Literal.Map Payload)> Operations { get; init; } = [];

    /// <summary>The transaction that the entry resolves, or null if the entry is not a resolve.</summary>
    public ContentHash? Transaction { get; init; }

    /// <summary>The entries that won against this entry.</summary>
    /// <remarks>
    /// These are earlier live entries that can falsify its condition, and that are concurrent with it or were not live in its own history.
    /// Concurrent entries that take away a needed capability are listed too.
    /// </remarks>
    public Named Winners { get; init; } = Named.None;

    /// <summary>The entries in this entry's history that are not live, and that create or change a member on which this entry failed.</summary>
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
