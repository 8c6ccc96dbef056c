namespace Hhs.Node;

/// <summary>The way in which a command comes to its store while another process has it.</summary>
internal enum StoreUse
{
    /// <summary>It runs a node of its own, or needs no store.</summary>
    Own,

    /// <summary>The running node carries it out, and asks for standard input when the command reads it.</summary>
    Served,

    /// <summary>The same, and it only reads: a copy of the store does where the other process takes no commands.</summary>
    ServedOrCopy,
}

/// <summary>Place of a command in <c>hhs --help</c>. In lower case, the name is what <c>hhs help</c> takes.</summary>
internal enum HelpGroup
{
    /// <summary>The command is in no list.</summary>
    None,

    /// <summary>The command has an example on the first screen.</summary>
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

/// <summary>A command of <c>hhs</c>, and which process carries it out.</summary>
/// <param name="Make">Makes its options and its action.</param>
/// <param name="Store">How it comes to the store.</param>
/// <param name="Group">Where the help lists it.</param>
internal sealed record CommandKind(Func<Command> Make, StoreUse Store, HelpGroup Group)
{
    /// <summary>Whether it needs the store with these options.</summary>
    public Func<ParseResult, bool> When { get; init; } = _ => true;

    /// <summary>Whether it draws on the caller's terminal with these options. It then stays in that process, and asks the node itself.</summary>
    public Func<ParseResult, bool> DrawsHere { get; init; } = _ => false;

    /// <summary>Whether it has something to do after Ctrl-C, so that the process is not ended for it.</summary>
    public bool EndsItself { get; init; }
}
