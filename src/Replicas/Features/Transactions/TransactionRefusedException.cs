using Hhs.Actors.Node;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Settling;

namespace Hhs.Actors.Spaces;

/// <summary>The exception that is thrown when a transaction or its retry is not possible in the current local state. Nothing was written.</summary>
public sealed class TransactionRefusedException : HhsException
{
    private readonly SpaceRefusal _refusal;

    internal TransactionRefusedException(RejectCode code, SpaceRefusal refusal) : base(new(code, refusal.Text)) => _refusal = refusal;

    /// <summary>The reason, such as a failed condition, a missing permission, or an operation that a member does not accept.</summary>
    public SettledReason Reason => _refusal.Reason;

    /// <summary>The failed condition; null if the refusal has another reason.</summary>
    public Requirement? FailedCondition => _refusal.Condition is { } condition ? new(condition) : null;

    /// <summary>The value that the failed condition found; null if the refusal has another reason.</summary>
    public Literal? Seen => (Reason as SettledReason.ConditionFails)?.Seen;
}

/// <summary>Describes why a space refused an entry.</summary>
/// <param name="Reason">The reason.</param>
/// <param name="Condition">The failed condition; null if the refusal has another reason.</param>
/// <param name="Text">The error message.</param>
internal sealed record SpaceRefusal(SettledReason Reason, Literal? Condition, string Text);
