namespace Hhs.Node.Commands;

/// <summary>Kinds of options that many commands have.</summary>
internal static class Options
{
    /// <summary>An option that can be given any number of times.</summary>
    public static Option<string[]> Repeated(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName, DefaultValueFactory = _ => [] };

    /// <summary>An option that names a file or a folder.</summary>
    public static Option<string?> Path(string name, string helpName, string description) =>
        new(name) { Description = description, HelpName = helpName, CustomParser = Paths.Parse };

    /// <summary>A whole number that may be left out.</summary>
    public static Option<int?> Number(string name, string helpName, string description, string examples, int least, int most) =>
        new(name) { Description = description, HelpName = helpName, CustomParser = Numbers.Optional(name, examples, least, most) };
}
