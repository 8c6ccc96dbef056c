using System.Text.Json.Serialization;
using Hhs.Model.Json.Converters;

namespace Hhs.Model.Settling;

/// <summary>Reasons for which an entry is not live. Source: docs/protocol/spaces.md#verdicts.</summary>
[JsonConverter(typeof(SettledReasonConverter))]
public abstract record SettledReason
{
    private SettledReason() { }   // closed: those below are all there are

    /// <summary>The answer to a transaction that is live again.</summary>
    public sealed record Revived : SettledReason;

    /// <summary>A second answer to a transaction.</summary>
    public sealed record Resolved : SettledReason;

    /// <summary>A capability that it takes is not held by its author.</summary>
    /// <param name="Capability">The capability; empty where only certain people may.</param>
    public sealed record NotAllowed(string Capability) : SettledReason;

    /// <summary>The member itself is not there.</summary>
    public sealed record MemberVoid(ContentHash Member) : SettledReason;

    /// <summary>A condition fails.</summary>
    /// <param name="Index">Its number among the conditions, from 0.</param>
    /// <param name="Seen">The value that the condition looked at: a total, a length, candidates, or whether an element is in a set.</param>
    public sealed record ConditionFails(int Index, Literal Seen) : SettledReason;

    /// <summary>It would be live, and was given up.</summary>
    /// <param name="By">The answer that gave it up.</param>
    public sealed record Dismissed(ContentHash By) : SettledReason;

    /// <summary>A member does not take an operation: what it refers to is not there.</summary>
    /// <param name="Index">Its number among the operations, from 0.</param>
    /// <param name="Why">What the member's type says.</param>
    public sealed record Inapplicable(int Index, Reject Why) : SettledReason;
}
