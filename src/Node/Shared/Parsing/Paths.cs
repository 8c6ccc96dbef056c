using System.CommandLine.Parsing;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Parses paths on the command line and expands <c>~</c>, which a shell does not do in <c>--file=~/sale.json</c> or inside quotes.</summary>
internal static class Paths
{
    /// <summary>Parses the path of an option or argument. Returns null after adding an error to the result.</summary>
    public static string? Parse(ArgumentResult result)
    {
        string text = result.Tokens.Count == 1 ? result.Tokens[0].Value : "";
        string name = result.Parent is OptionResult option ? option.Option.Name : result.Argument.Name;
        if (text.Length == 0) result.AddError($"{name} must be a path, and is empty.");
        else if (HomeFolder.Resolve(text) is { } path) return path;
        else result.AddError($"{name} is {text}, but this user has no home folder: give the whole path.");
        return null;
    }
}
