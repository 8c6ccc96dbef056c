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

/// <summary>Failures as exit codes and messages that say what to do.</summary>
internal static class Failure
{
    public static (int Code, string Message) Of(Exception failure) => failure switch
    {
        CommandException known => (known.Code, known.Message),
        // What another process asked of a node that was ending.
        OperationCanceledException when CommandIo.Current is { Ending.IsCancellationRequested: true } => (ExitCode.Store, NodeStopped),
        ObjectDisposedException when CommandIo.Current is not null => (ExitCode.Store, NodeStopped),
        OperationCanceledException => (ExitCode.Interrupted, "interrupted"),
        // Only an object that has failed for good, or that is on its way to another node, does not answer.
        HhsException { Why.Code: RejectCode.TimedOut } late =>
            (ExitCode.Store, $"{late.Message} ('hhs verify' looks for damaged entries, --verbose shows more)"),
        AskTimeoutException => (ExitCode.Store, "an object did not answer: run 'hhs verify' to look for damaged entries, or repeat with --verbose to see why"),
        HhsException { Why.Code: RejectCode.NotStored } full => (ExitCode.Store, full.Message),
        HhsException refused => (ExitCode.Refused, refused.Message),
        JournalException store => (ExitCode.Store, store.Message),
        IdentityFileException { IsAboutPassphrase: true } wrong => (ExitCode.BadInput, wrong.Message),
        IdentityFileException identity => (ExitCode.Store, identity.Message),
        TransportException network => (ExitCode.Network, network.Message),
        ConfigurationException config => (ExitCode.BadInput, config.Message),
        GuardedFileException guarded => (ExitCode.BadInput, guarded.Message),
        DirectoryNotFoundException missing => (ExitCode.NotFound, missing.Message),
        IOException or UnauthorizedAccessException => (ExitCode.Store, failure.Message),
        _ => (ExitCode.Bug, $"this is a bug in hhs, please report it: {failure}"),
    };

    /// <summary>One line for a person, or one JSON object for a script.</summary>
    public static void Write(TextWriter error, bool json, int code, string message) =>
        Say(error, json, message, said => new() { ["error"] = said, ["exitCode"] = code });

    /// <summary>Something that does not end the command.</summary>
    public static void Warn(TextWriter error, bool json, string message) =>
        Say(error, json, message, said => new() { ["warning"] = said });

    // A message can repeat any argument, such as the address of a database in the place of an object.
    private static void Say(TextWriter error, bool json, string message, Func<string, JsonObject> forScripts)
    {
        message = CommandAdvice.AddTo(message);
        if (message.Contains("postgres", StringComparison.OrdinalIgnoreCase)) message = WithoutPasswords(message);
        Report.Try(() => error.WriteLine(json ? JsonLine.Of(forScripts(message)) : $"hhs: {message}"));
    }

    // By itself, so that other messages load no library: one of them says that no more files can be opened.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static string WithoutPasswords(string message) => Sql.Postgres.PostgresAddress.ShownIn(message);

    private const string NodeStopped = "the node has stopped: start it, and repeat the command. Acknowledged writes are stored";
}
