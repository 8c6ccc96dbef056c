using Hhs.Model.Types;

namespace Hhs.Node.Commands.Objects;

/// <summary>Options of new objects that the TypeScript original is to read: <c>--for-originals</c>, and <c>--original VERSION</c>.</summary>
internal sealed class OriginalOptions
{
    private readonly Option<bool> _any;
    private readonly Option<RuleSet?> _version = VersionOption("Like --for-originals, for one release");

    /// <summary>Adds them to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="difference">How objects of that type differ from ours.</param>
    public OriginalOptions(Command command, string difference)
    {
        _any = new("--for-originals") { Description = $"Use the type that the TypeScript version (hhs3-ts) reads. {difference}" };
        command.Options.Add(_any);
        command.Options.Add(_version);
    }

    /// <summary>Whether originals are to read the object.</summary>
    public bool AreGiven(ParseResult parsed) => parsed.GetValue(_any) || parsed.GetResult(_version) is { Implicit: false };

    /// <summary>The version that it is shared with; null for what the settings say.</summary>
    public RuleSet? Version(ParseResult parsed) => parsed.GetValue(_version);

    /// <summary>An option that is a version of the original.</summary>
    public static Option<RuleSet?> VersionOption(string description) => new("--original")
    {
        Description = $"{description}: {string.Join(", ", OriginalVersion.Known)}, or {OriginalVersion.Newest}. Default: hhs.original",
        HelpName = "VERSION", Arity = ArgumentArity.ZeroOrOne,
        CustomParser = result =>
        {
            if (result.Tokens.Count == 0) return null;
            if (OriginalVersion.TryFind(result.Tokens[0].Value, out var rules, out string why)) return rules;
            result.AddError($"--original: {why}.");
            return null;
        },
    };
}
