namespace Hhs.Groups;

/// <summary>The answer of a judge: the effect of a request that counts, or the reason why it does not count.</summary>
internal sealed record Ruling(JudgedSeal? JudgedSeal, Reject Why)
{
    public static implicit operator Ruling(JudgedSeal decision) => new(decision, default);

    public static implicit operator Ruling(Reject why) => new(null, why);

    public static Reject No(string detail) => new(RejectCode.InvalidOperation, detail);

    public static Reject Over(FormattableString detail) => new(RejectCode.OverLimit, FormattableString.Invariant(detail));
}
