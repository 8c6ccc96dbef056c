using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;
using Hhs.Model.Settling;

namespace Hhs.Model.Types.Space;

/// <summary>Explanation of an entry's fate in a space. Data: how it is told is up to whoever shows it.</summary>
/// <param name="Entry">The entry.</param>
/// <param name="Action">What it is: create, member, op, transact, resolve or seal.</param>
/// <param name="Author">Key id of who wrote it; empty for the create entry.</param>
/// <param name="Verdict">What became of it, and the reason if it is not live.</param>
/// <param name="IsFinal">Whether that stays so.</param>
public sealed record Explanation(ContentHash Entry, string Action, string Author, SettledVerdict Verdict, bool IsFinal)
{
    /// <summary>What it required, as it was written; of a resolve what its transaction required.</summary>
    public IReadOnlyList<Literal> Require { get; init; } = [];

    /// <summary>What it does, or would have done.</summary>
    [JsonConverter(typeof(MemberOperationsConverter))]
    public IReadOnlyList<(MemberDefinition Member, Literal.Map Payload)> Operations { get; init; } = [];

    /// <summary>The transaction that it resolves.</summary>
    public ContentHash? Transaction { get; init; }

    /// <summary>Earlier live entries, concurrent or not live in its own history, that can falsify its condition; or concurrent losses of the right.</summary>
    public Named Winners { get; init; } = Named.None;

    /// <summary>The entries in its history that are not live, and that create or operate on a member at which it failed.</summary>
    public Named Lost { get; init; } = Named.None;
}

/// <summary>Some entries by name, and how many there are.</summary>
/// <param name="First">At most <see cref="Limits.WinnersMax"/> of them, in the settled order.</param>
/// <param name="Count">How many there are.</param>
public sealed record Named(IReadOnlyList<ContentHash> First, int Count)
{
    /// <summary>No entries.</summary>
    public static readonly Named None = new([], 0);
}
