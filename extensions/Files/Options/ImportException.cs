using System.Runtime.Serialization;

namespace Hhs.Files;

/// <summary>
/// Exception for a file that cannot be imported because it is damaged, has an unsupported format or is ambiguous. Nothing has been written.
/// </summary>
[Serializable]
public sealed class ImportException : Exception, ISerializable
{
    /// <summary>Creates the exception for a problem that cannot be solved by setting an import option.</summary>
    public ImportException(string cause) : base(TextTuple.Pack(cause, cause, null))
    {
    }

    /// <summary>Creates the exception for an ambiguous file, which needs an option.</summary>
    /// <param name="cause">A description of the ambiguity, with the line and the value.</param>
    /// <param name="option">The name of the <see cref="ImportOptions"/> property that resolves the ambiguity.</param>
    /// <param name="choices">The possible values of the option.</param>
    public ImportException(string cause, string option, params IReadOnlyList<string> choices)
        : base(TextTuple.Pack([Describe(cause, option, choices), cause, option, .. choices.Take(ChoicesMax)]))
    {
    }

    private ImportException(SerializationInfo info, StreamingContext context) : base(ExceptionText.Read(info), ExceptionText.ReadInner(info)) =>
        ExceptionText.RestoreStackTrace(info, this);

    /// <summary>A description of the problem, without the advice to set an option.</summary>
    public string Cause => Texts[1]!;

    /// <summary>The name of the <see cref="ImportOptions"/> property that resolves the problem, or null if no option helps.</summary>
    public string? Option => Texts[2];

    /// <summary>Up to 20 possible values of the option. Empty if the import has no suggestion.</summary>
    public IReadOnlyList<string> Choices => Texts[3..]!;

    /// <inheritdoc/>
    public override string Message => Texts[0] ?? "";

    // See ExceptionText.
    private string?[] Texts => TextTuple.Unpack(base.Message);

    void ISerializable.GetObjectData(SerializationInfo info, StreamingContext context) => ExceptionText.Write(info, this, base.Message);

    private static string Describe(string cause, string option, IReadOnlyList<string> choices) =>
        $"{cause}: set {nameof(ImportOptions)}.{option}{(choices.Count == 0 ? "" : $" to {string.Join(" or ", choices.Take(ChoicesMax))}")}";

    private const int ChoicesMax = 20;
}
