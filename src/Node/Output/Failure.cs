using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using Akka.Actor;
using Akka.Configuration;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Actors.Spaces;
using Hhs.Actors.Transport;
using Hhs.Model.Settling;

namespace Hhs.Node;

/// <summary>Maps exceptions to exit codes and messages, and prints errors and warnings.</summary>
internal static class Failure
{
    public static (int Code, string Message) Of(Exception failure) => failure switch
    {
        CommandException known => (known.Code, known.Message),
        // In these two cases, a running node was executing the command for another process, and is now stopping.
        OperationCanceledException when CommandIo.Current is { Stopping.IsCancellationRequested: true } => (ExitCode.Store, NodeStopped),
        ObjectDisposedException when CommandIo.Current is not null => (ExitCode.Store, NodeStopped),
        OperationCanceledException => (ExitCode.Interrupted, "interrupted"),
        // Report a timeout as a store error. A call to an object times out only if the object has failed permanently, or is moving to another cluster node.
        HhsException { Why.Code: RejectCode.TimedOut } timedOut =>
            (ExitCode.Store, $"{timedOut.Message} ('hhs verify' looks for damaged entries, --verbose shows more)"),
        AskTimeoutException => (ExitCode.Store, "an object did not answer: run 'hhs verify' to look for damaged entries, or repeat with --verbose to see why"),
        HhsException { Why.Code: RejectCode.NotStored } full => (ExitCode.Store, full.Message),
        TransactionRefusedException { Reason: SettledReason.RuleFails rule } => (ExitCode.Refused, RefusalText.Of(rule)),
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

    // Prints a message, with any PostgreSQL password masked.
    // Messages can quote the user's arguments, and an argument may be a database address that contains a password.
    private static void Print(TextWriter error, bool json, string message, Func<string, JsonObject> toJson)
    {
        message = CommandAdvice.AddTo(message);
        if (message.Contains("postgres", StringComparison.OrdinalIgnoreCase)) message = WithoutPasswords(message);
        Report.IgnoreIoErrors(() => error.WriteLine(json ? JsonLine.Of(toJson(message)) : $"hhs: {message}"));
    }

    // Masks passwords. This is a separate method, so that the SQL assembly is loaded only for messages that mention PostgreSQL.
    // Loading it would fail while reporting "too many open files".
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static string WithoutPasswords(string message) => Sql.PostgresAddress.RedactIn(message);

    private const string NodeStopped = "the node has stopped: start it, and repeat the command. Acknowledged writes are stored";
}
