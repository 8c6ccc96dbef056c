namespace Hhs.Files;

/// <summary>
/// Exception for a file that cannot be imported because it is damaged, has an unsupported format or is ambiguous. Nothing has been written.
/// </summary>
public sealed class ImportException : Exception
{
    /// <summary>Creates the exception for a problem that cannot be solved by setting an import option.</summary>
    public ImportException(string cause) : base(cause) => Cause = cause;

    /// <summary>Creates the exception for an ambiguous file, which needs an option.</summary>
    /// <param name="cause">A description of the ambiguity, with the line and the value.</param>
    /// <param name="option">The name of the <see cref="ImportOptions"/> property that resolves the ambiguity.</param>
    /// <param name="choices">The possible values of the option.</param>
    public ImportException(string cause, string option, params IReadOnlyList<string> choices)
        : base($"{cause}: set {nameof(ImportOptions)}.{option}{(choices.Count == 0 ? "" : $" to {string.Join(" or ", choices.Take(ChoicesMax))}")}") =>
        (Cause, Option, Choices) = (cause, option, [.. choices.Take(ChoicesMax)]);

    /// <summary>A description of the problem, without the advice to set an option.</summary>
    public string Cause { get; }

    /// <summary>The name of the <see cref="ImportOptions"/> property that resolves the problem, or null if no option helps.</summary>
    public string? Option { get; }

    /// <summary>Up to 20 possible values of the option. Empty if the import has no suggestion.</summary>
    public IReadOnlyList<string> Choices { get; } = [];

    private const int ChoicesMax = 20;
}
