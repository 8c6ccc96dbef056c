using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Settling;

/// <summary>The reason why an entry of a space, such as a transaction, was rolled back. Source: docs/protocol/spaces.md#verdicts.</summary>
[JsonConverter(typeof(SettledReasonConverter))]
public abstract record SettledReason
{
    private SettledReason() { }   // The constructor is private, so the nested records are the only cases.

    /// <summary>The entry tries to retry or dismiss a transaction that is no longer rolled back, so there is nothing to do.</summary>
    public sealed record Revived : SettledReason;

    /// <summary>The entry tries to retry or dismiss a transaction that an earlier entry has already retried or dismissed.</summary>
    public sealed record Resolved : SettledReason;

    /// <summary>The author lacks a capability that the entry requires.</summary>
    /// <param name="Capability">The capability's name. Empty if only the transaction's author and the creators may write the entry.</param>
    public sealed record NotAllowed(string Capability) : SettledReason;

    /// <summary>The entry refers to an object that does not exist in the space, because the entry that added the object was rolled back.</summary>
    public sealed record MemberVoid(ContentHash Member) : SettledReason;

    /// <summary>A condition of the transaction does not hold.</summary>
    /// <param name="Index">The zero-based index of the condition.</param>
    /// <param name="Seen">The value that the condition observed: a total, a length, candidates, or whether an element is in a set.</param>
    public sealed record ConditionFails(int Index, Literal Seen) : SettledReason;

    /// <summary>The transaction could be applied now, but stays rolled back because a user has dismissed it.</summary>
    /// <param name="By">The entry that dismissed the transaction.</param>
    public sealed record Dismissed(ContentHash By) : SettledReason;

    /// <summary>An object in the space cannot apply an operation, because the operation refers to something that does not exist.</summary>
    /// <param name="Index">The zero-based index of the operation.</param>
    /// <param name="Why">The rejection from the member's type.</param>
    public sealed record Inapplicable(int Index, Reject Why) : SettledReason;

    /// <summary>The entry breaks a rule of a group.</summary>
    /// <param name="Map">The map of the refused item. Empty if the rule is about no item, such as a rule for changing the rules.</param>
    /// <param name="Key">The key of the refused item, or empty.</param>
    /// <param name="Reason">The rule's reason, which is meant for the user.</param>
    public sealed record RuleFails(string Map, string Key, string Reason) : SettledReason
    {
        /// <summary>The details for the developer, if a rule is missing or has failed with an error, or the item does not fit. Otherwise null.</summary>
        public string? Error { get; init; }
    }
}
