using System.Globalization;

namespace Hhs.Model.Types;

/// <summary>A check of a literal that can say which limit the literal is beyond.</summary>
/// <remarks>Formats take checks as functions; one that is a method of a bound is found again by the function's target.</remarks>
internal abstract class PayloadBound
{
    /// <summary>Whether the literal passes.</summary>
    public abstract bool Accepts(Literal literal);

    /// <summary>The limit that the literal is beyond, such as "at most 64 items"; null if it is beyond none.</summary>
    public abstract string? LimitOf(Literal literal);

    /// <summary>Why a literal is refused that has not passed: the limit first, if it is for one.</summary>
    public string Refusal(Literal literal, string otherwise) => LimitOf(literal) is { } limit ? $"{limit}: {otherwise}" : otherwise;

    protected static string? LimitOf(Func<Literal, bool> check, Literal literal) => (check.Target as PayloadBound)?.LimitOf(literal);

    protected static string AtMost(int count, string what) => string.Create(CultureInfo.InvariantCulture, $"at most {count:N0} {what}");
}
