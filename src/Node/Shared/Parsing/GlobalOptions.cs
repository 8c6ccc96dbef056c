namespace Hhs.Node;

/// <summary>Options that every command takes.</summary>
internal static class GlobalOptions
{
    public static readonly Option<string?> Data = new("--data")
    {
        Description = "Folder with your data and your identity. Default: $HHS_DATA, or ~/.hhs", HelpName = "DIR", Recursive = true,
    };

    public static readonly Option<bool> Json = new("--json") { Description = "Print one JSON object a line, for scripts", Recursive = true };

    public static readonly Option<string?> Config = new("--config")
    {
        Description = "File with settings (HOCON). reference.conf lists them, with their defaults",
        HelpName = "FILE",
        Recursive = true,
        CustomParser = Paths.Parse,
    };

    public static readonly Option<int?> PassphraseFd = new("--passphrase-fd")
    {
        Description = "File descriptor with the identity's passphrase, such as 3 with 3<FILE. Default: $HHS_PASSPHRASE, or a prompt",
        HelpName = "N", Recursive = true,
        // Descriptors 0 to 2 are the standard streams. The passphrase cannot use standard input, because commands read their data from it.
        CustomParser = Numbers.OptionalParser("--passphrase-fd", "3", 3, int.MaxValue),
    };

    public static readonly Option<bool> Verbose = new("--verbose") { Description = "Log what the node does, to standard error", Recursive = true };

    /// <summary>All global options, in the order in which the help lists them.</summary>
    public static readonly IReadOnlyList<Option> All = [Data, Json, Config, PassphraseFd, Verbose];
}
