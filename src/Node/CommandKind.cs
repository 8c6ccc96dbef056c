namespace Hhs.Node;

/// <summary>Specifies how a command accesses the store while another process has the store open.</summary>
internal enum StoreUse
{
    /// <summary>The command is never forwarded to a running node. It runs in its own process, and either opens the store itself or needs no store.</summary>
    Own,

    /// <summary>
    /// The command is forwarded to the running node that has the store open. When the command reads input, the node requests it from the calling process.
    /// </summary>
    Served,

    /// <summary>
    /// The command only reads, and is forwarded as with <see cref="Served"/>.
    /// If the process that has the store open accepts no commands, the command runs on a temporary copy of the store.
    /// </summary>
    ServedOrCopy,
}

/// <summary>
/// The section of <c>hhs --help</c> that lists a command. Each section declared after <c>Basics</c> also has its own help page, such as <c>hhs help edit</c>.
/// </summary>
internal enum HelpGroup
{
    /// <summary>The help does not list the command.</summary>
    None,

    /// <summary>The command has an example on the first help screen.</summary>
    Basics,

    Edit,
    Files,
    Private,
    Spaces,
    Network,
    Servers,
    Demos,
}

/// <summary>An entry of the command table: how to build a command of <c>hhs</c>, and which process executes it.</summary>
/// <param name="Make">Builds the command with its options and its action.</param>
/// <param name="Store">How the command accesses the store.</param>
/// <param name="Group">The help section that lists the command.</param>
internal sealed record CommandKind(Func<Command> Make, StoreUse Store, HelpGroup Group)
{
    /// <summary>Returns whether a running node can execute the command with the given options.</summary>
    public Func<ParseResult, bool> CanForward { get; init; } = _ => true;

    /// <summary>Returns whether a <see cref="StoreUse.ServedOrCopy"/> command writes with the given options. It then never runs on a copy.</summary>
    public Func<ParseResult, bool> Writes { get; init; } = _ => false;

    /// <summary>
    /// Returns whether the command, with the given options, draws a continuously updated display, as <c>hhs top</c> does.
    /// Such a command is not forwarded to the running node. It stays in the process that has the terminal, and polls the node.
    /// </summary>
    public Func<ParseResult, bool> DrawsLocally { get; init; } = _ => false;

    /// <summary>Whether the command handles Ctrl-C by itself. If so, the shutdown watchdog does not end the process.</summary>
    public bool HandlesCancellation { get; init; }
}
