namespace Hhs.Node;

/// <summary>
/// The options <c>--for-originals</c> and <c>--original VERSION</c>. They make a new object readable by the original TypeScript implementation.
/// </summary>
internal sealed class OriginalOptions
{
    private readonly Option<bool> _forOriginals;
    private readonly Option<RuleSet?> _version = VersionOption("Like --for-originals, for one release");

    /// <summary>Adds both options to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="difference">A sentence for the help that says how the TypeScript version's type differs from the default type.</param>
    public OriginalOptions(Command command, string difference)
    {
        _forOriginals = new("--for-originals") { Description = $"Use the type that the TypeScript version (hhs3-ts) reads. {difference}" };
        command.Options.Add(_forOriginals);
        command.Options.Add(_version);
    }

    /// <summary>
    /// Returns true if <c>--for-originals</c> or <c>--original</c> was given. Both mean that the TypeScript implementation must be able to read the object.
    /// </summary>
    public bool AreGiven(ParseResult parsed) => parsed.GetValue(_forOriginals) || parsed.GetResult(_version) is { Implicit: false };

    /// <summary>Returns the release of the TypeScript implementation that <c>--original</c> names, or null to use the release from the settings.</summary>
    public RuleSet? Version(ParseResult parsed) => parsed.GetValue(_version);

    /// <summary>Returns an <c>--original</c> option, whose value is a release of the TypeScript implementation.</summary>
    public static Option<RuleSet?> VersionOption(string description) => new("--original")
    {
        Description = $"{description}: {string.Join(", ", OriginalVersion.Known)}, or {OriginalVersion.Newest}. Default: hhs.original",
        HelpName = "VERSION", Arity = ArgumentArity.ZeroOrOne,
        CustomParser = result =>
        {
            if (result.Tokens.Count == 0) return null;
            if (OriginalVersion.TryFind(result.Tokens[0].Value, out var rules, out string error)) return rules;
            result.AddError($"--original: {error}.");
            return null;
        },
    };
}
