namespace Hhs.Node;

/// <summary>Specifies how a command accesses the store while another process has the store open.</summary>
internal enum StoreUse
{
    /// <summary>The command always runs in its own process. It starts its own node, or needs no store.</summary>
    Own,

    /// <summary>The running node executes the command, and requests the caller's standard input when the command reads it.</summary>
    Served,

    /// <summary>Like <see cref="Served"/>, but the command only reads. If the other process accepts no commands, a copy of the store is read.</summary>
    ServedOrCopy,
}

/// <summary>
/// The section of <c>hhs --help</c> that lists a command. <c>hhs help</c> accepts the groups after <c>Basics</c> by their lower-case names.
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
    Permissions,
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

    /// <summary>
    /// Returns whether the command draws a live display with the given options.
    /// Such a command stays in the caller's process, and queries the node from there.
    /// </summary>
    public Func<ParseResult, bool> DrawsLocally { get; init; } = _ => false;

    /// <summary>Whether the command handles Ctrl-C by itself. If so, the shutdown watchdog does not end the process.</summary>
    public bool HandlesCancellation { get; init; }
}
