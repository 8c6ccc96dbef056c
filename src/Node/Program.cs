using System.CommandLine.Invocation;
using Hhs.Actors.Journal;
using Hhs.Actors.Transport;
using Hhs.Node.Commands;
using Hhs.Node.Control;

namespace Hhs.Node;

/// <summary>The entry point of <c>hhs</c>. It runs one command, and turns an exception into a message and an exit code.</summary>
internal static class Program
{
    /// <summary>Runs a command in the node that has the store open, or in this process if no such node is running.</summary>
    public static async Task<int> Main(string[] args)
    {
        HandedFiles.LeaveOutClosed();
        if (OpenFiles.Max < OpenFiles.ForCommands) return TooFewFiles();
        using var interrupt = new Interrupt();
        InputText.ReadConsole();
        return await ExecuteAsync(CommandCall.OfProcess(args), StoreTurn.Patience, interrupt.Token);
    }

    /// <summary>Runs a command line with the default timeout for the store's lock, and returns the exit code.</summary>
    public static Task<int> ExecuteAsync(string[] args, CancellationToken cancel) => ExecuteAsync(args, StoreTurn.Patience, cancel);

    /// <summary>Runs a command line with the given timeout for the store's lock, and returns the exit code.</summary>
    public static Task<int> ExecuteAsync(string[] args, TimeSpan patience, CancellationToken cancel) => ExecuteAsync(CommandCall.Of(args), patience, cancel);

    /// <summary>
    /// Implements <see cref="StoreCommands"/>: returns a function that runs the command, or null if a node cannot run it for another process.
    /// </summary>
    public static Func<CancellationToken, Task<int>>? Served(string[] args)
    {
        var call = CommandCall.Of(args);
        return call.OnStore is null ? null : cancel => ExecuteAsync(call, StoreTurn.Patience, cancel);
    }

    private static async Task<int> ExecuteAsync(CommandCall call, TimeSpan patience, CancellationToken cancel)
    {
        if (call.Parsed.Action is ParseErrorAction) return Misspelled(call);
        try
        {
            // The caller's process has already prepared the arguments.
            if (CommandIo.Current is not null) return await DoAsync(call, patience, cancel);
            InputText.RequireReadable(call.Arguments);
            using var late = call.OnStore is { EndsItself: false } ? new EndSoon(call.IsJson, cancel) : null;
            using var prepared = await PreparedCommand.PrepareAsync(call.Parsed, call.Arguments, cancel);
            return await DoAsync(call.With(prepared.Arguments), patience, cancel);
        }
        catch (Exception failure)
        {
            var (code, message) = Failure.Of(failure);
            Failure.Write(Console.Error, call.IsJson, code, LongArguments.Shorten(message, call.Parsed));
            return code;
        }
    }

    // A starting node locks the store before it accepts commands, and a stopping node holds the lock after it has stopped accepting them.
    // So the loop tries both again: forwarding the command, and running it in this process.
    private static async Task<int> DoAsync(CommandCall call, TimeSpan patience, CancellationToken cancel)
    {
        bool canCopy = CommandIo.Current is null && call.OnStore?.Store == StoreUse.ServedOrCopy;
        if (canCopy && patience > StoreCopy.Patience) patience = StoreCopy.Patience;
        var turn = new StoreTurn(nodesCanDoIt: call.OnStore is not null, patience, cancel) { WaitsForApp = !canCopy };
        while (true)
        {
            try
            {
                return await ElsewhereAsync(call, cancel) ?? await turn.RunAsync(HereAsync);
            }
            catch (ServedException)
            {
                // A node serves the store now, so the next iteration forwards the command to that node.
            }
            catch (JournalException held) when (canCopy && held.Fault == JournalFault.Locked)
            {
                return await StoreCopy.ReadAsync(CommandContext.DataDirectoryOf(call.Parsed), call.IsJson, HereAsync, cancel);
            }
        }

        Task<int> HereAsync() => call.Parsed.InvokeAsync(OwnHandlers, cancel);
    }

    // Only one process at a time can open a store, so the command is forwarded to the node that serves the store.
    // Returns the exit code, or null if the command must run in this process.
    private static async Task<int?> ElsewhereAsync(CommandCall call, CancellationToken cancel)
    {
        if (CommandIo.Current is not null) return null;
        if (call.OnStore is not { } kind || kind.DrawsHere(call.Parsed)) return null;
        string folder = CommandContext.DataDirectoryOf(call.Parsed);
        return await ControlClient.TryRunAsync(folder, call.Arguments, RepeatableWrites.HowToGoOn(call.Arguments), cancel);
    }

    private static int Misspelled(CommandCall call)
    {
        string message = LongArguments.Shorten(string.Join(" ", call.Parsed.Errors.Select(e => e.Message)), call.Parsed);
        Failure.Write(Console.Error, call.IsJson, ExitCode.BadInput, $"{message} See: {string.Join(' ', call.Words)} --help");
        return ExitCode.BadInput;
    }

    // The limit on open files is checked first. Later steps open files too, and would report the failure as a missing file or as a bug.
    private static int TooFewFiles()
    {
        Failure.Write(Console.Error, json: false, ExitCode.Store, OpenFiles.TooFew(OpenFiles.ForCommands));
        return ExitCode.Store;
    }

    private static readonly InvocationConfiguration OwnHandlers = new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
}
