namespace Hhs.Node;

/// <summary>The options that make a node a member of a cluster. The configuration supplies any value that is not given.</summary>
internal sealed class ClusterOptions
{
    private readonly Option<string?> _listen = new("--cluster")
    {
        Description = "Run as a node of a cluster. The other nodes reach it at this address",
        HelpName = "HOST:PORT",
    };
    private readonly Option<string[]> _seeds = Options.Repeated("--seed-node", "HOST:PORT",
        "A seed node of the cluster; the first node names itself, too. Repeat for more, in the same order on every node");

    public ClusterOptions(Command command)
    {
        command.Options.Add(_listen);
        command.Options.Add(_seeds);
    }

    public void ApplyTo(CommandContext context, ParseResult parsed)
    {
        if (parsed.GetValue(_listen) is { } listen) context.SetConfig("hhs.cluster.listen", Quoted(listen));
        if (parsed.GetValue(_seeds) is { Length: > 0 } seeds) context.SetConfig("hhs.cluster.seeds", $"[{string.Join(", ", seeds.Select(Quoted))}]");
    }

    private static string Quoted(string text) =>
        text.Any(c => c is '"' or '\\' || char.IsControl(c)) ? throw CommandException.BadInput($"'{text}' is not HOST:PORT") : $"\"{text}\"";
}
