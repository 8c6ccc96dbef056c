namespace Hhs.Node;

/// <summary>Factory methods for the kinds of options that many commands have.</summary>
internal static class Options
{
    /// <summary>Returns an option that can be given any number of times.</summary>
    public static Option<string[]> Repeated(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName, DefaultValueFactory = _ => [] };

    /// <summary>Returns an option whose value is the path of a file or folder.</summary>
    public static Option<string?> Path(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName, CustomParser = Paths.Parse };

    /// <summary>Returns an option whose value is a whole number within a range, or null if the option is left out.</summary>
    public static Option<int?> Number(string name, string helpName, string description, string examples, int min, int max) =>
        new(name) { Description = description, HelpName = helpName, CustomParser = Numbers.OptionalParser(name, examples, min, max) };
}
