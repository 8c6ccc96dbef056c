namespace Hhs.Node;

/// <summary>Exit codes of the process. Scripts rely on these numbers: each command's help lists them, and they do not change.</summary>
internal static class ExitCode
{
    public const int Ok = 0;
    public const int Refused = 1;
    public const int BadInput = 2;
    public const int NotFound = 3;
    public const int Store = 4;
    public const int Network = 5;
    public const int Failed = 6;
    public const int Bug = 70;
    public const int Interrupted = 130;

    /// <summary>Each exit code, with its short name for the first help screen and its description for the help of a command.</summary>
    public static readonly IReadOnlyList<(int Code, string Name, string Meaning)> All =
    [
        (Ok, "done", "done"),
        (Refused, "refused", "refused: the object's rules do not allow it"),
        (BadInput, "bad input", "bad input: an invalid option, id, name, address or setting"),
        (NotFound, "not found", "not found: the object is not here, or no peer has it"),
        (Store, "store unusable", "the store or the identity is locked, damaged, too new or not writable"),
        (Network, "network", "network: a port is in use, no peer can be reached, or a peer has the wrong key"),
        (Failed, "check failed", "a check failed: damaged entries, rows not imported, a test of rules, or an incomplete sync or backup"),
        (Bug, "bug", "a bug in hhs"),
        (Interrupted, "interrupted", "interrupted by Ctrl-C or SIGTERM"),
    ];
}

/// <summary>An error that ends a command. The message tells the user what to do, and <see cref="Code"/> becomes the exit code.</summary>
internal sealed class CommandException(int code, string message) : Exception(message)
{
    public int Code { get; } = code;

    public static CommandException BadInput(string message) => new(ExitCode.BadInput, message);

    public static CommandException NotFound(string message) => new(ExitCode.NotFound, message);
}
