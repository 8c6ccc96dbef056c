using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Transport;
using Hhs.Model;

namespace Hhs.Node.Output;

/// <summary>Maps exceptions to exit codes and messages, and prints errors and warnings.</summary>
internal static class Failure
{
    public static (int Code, string Message) Of(Exception failure) => failure switch
    {
        CommandException known => (known.Code, known.Message),
        // These two cases are forwarded commands that were interrupted because the node is stopping.
        OperationCanceledException when CommandIo.Current is { Stopping.IsCancellationRequested: true } => (ExitCode.Store, NodeStopped),
        ObjectDisposedException when CommandIo.Current is not null => (ExitCode.Store, NodeStopped),
        OperationCanceledException => (ExitCode.Interrupted, "interrupted"),
        // An object times out only if it has failed permanently, or is moving to another cluster node.
        HhsException { Why.Code: RejectCode.TimedOut } timedOut =>
            (ExitCode.Store, $"{timedOut.Message} ('hhs verify' looks for damaged entries, --verbose shows more)"),
        AskTimeoutException => (ExitCode.Store, "an object did not answer: run 'hhs verify' to look for damaged entries, or repeat with --verbose to see why"),
        HhsException { Why.Code: RejectCode.NotStored } full => (ExitCode.Store, full.Message),
        HhsException refused => (ExitCode.Refused, refused.Message),
        JournalException store => (ExitCode.Store, store.Message),
        IdentityFileException { IsPassphraseError: true } wrong => (ExitCode.BadInput, wrong.Message),
        IdentityFileException identity => (ExitCode.Store, identity.Message),
        TransportException network => (ExitCode.Network, network.Message),
        ConfigurationException config => (ExitCode.BadInput, config.Message),
        GuardedFileException guarded => (ExitCode.BadInput, guarded.Message),
        DirectoryNotFoundException missing => (ExitCode.NotFound, missing.Message),
        IOException or UnauthorizedAccessException => (ExitCode.Store, failure.Message),
        _ => (ExitCode.Bug, $"this is a bug in hhs, please report it: {failure}"),
    };

    /// <summary>Prints an error as one line of text, or as one JSON object.</summary>
    public static void Write(TextWriter error, bool json, int code, string message) =>
        Print(error, json, message, text => new() { ["error"] = text, ["exitCode"] = code });

    /// <summary>Prints a warning as one line of text, or as one JSON object.</summary>
    public static void Warn(TextWriter error, bool json, string message) =>
        Print(error, json, message, text => new() { ["warning"] = text });

    // Passwords are masked, because a message can quote any argument, such as a database address that was given instead of an object.
    private static void Print(TextWriter error, bool json, string message, Func<string, JsonObject> toJson)
    {
        message = CommandAdvice.AddTo(message);
        if (message.Contains("postgres", StringComparison.OrdinalIgnoreCase)) message = WithoutPasswords(message);
        Report.IgnoreIoErrors(() => error.WriteLine(json ? JsonLine.Of(toJson(message)) : $"hhs: {message}"));
    }

    // This is a separate method, so that other messages do not load the SQL assembly. Loading would fail when the error is "too many open files".
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static string WithoutPasswords(string message) => Sql.Postgres.PostgresAddress.RedactIn(message);

    private const string NodeStopped = "the node has stopped: start it, and repeat the command. Acknowledged writes are stored";
}
