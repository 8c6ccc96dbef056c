using System.Globalization;

namespace Hhs.Model;

/// <summary>A validator for JSON values that can also say which size limit a value exceeds, for error messages.</summary>
/// <remarks>
/// A <see cref="PayloadFormat"/> takes its field checks as delegates.
/// If a delegate's <c>Target</c> is an instance of this class, the format asks that instance for the exceeded limit.
/// </remarks>
internal abstract class PayloadBound
{
    /// <summary>Returns true if the literal is valid.</summary>
    public abstract bool Accepts(Literal literal);

    /// <summary>Returns the limit that the literal exceeds, such as "at most 64 items", or null if it exceeds no limit.</summary>
    public abstract string? ExceededLimit(Literal literal);

    /// <summary>Returns the error message for an invalid literal: <paramref name="otherwise"/>, preceded by the exceeded limit if there is one.</summary>
    public string ErrorMessage(Literal literal, string otherwise) => ExceededLimit(literal) is { } limit ? $"{limit}: {otherwise}" : otherwise;

    protected static string? ExceededLimit(Func<Literal, bool> check, Literal literal) => (check.Target as PayloadBound)?.ExceededLimit(literal);

    protected static string AtMost(int count, string unit) => string.Create(CultureInfo.InvariantCulture, $"at most {count:N0} {unit}");
}
