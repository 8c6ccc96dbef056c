using System.CommandLine.Invocation;
using Hhs.Actors.Journal;
using Hhs.Actors.Transport;
using Hhs.Node.Commands;
using Hhs.Node.Control;

namespace Hhs.Node;

/// <summary>Entry point of <c>hhs</c>: runs one command, and turns a failure into a message and an exit code.</summary>
internal static class Program
{
    /// <summary>Runs a command: in the node that holds the store, if one is running, else here.</summary>
    public static async Task<int> Main(string[] args)
    {
        HandedFiles.LeaveOutClosed();
        if (OpenFiles.Max < OpenFiles.ForCommands) return TooFewFiles();
        using var interrupt = new Interrupt();
        InputText.ReadConsole();
        return await ExecuteAsync(CommandCall.OfProcess(args), StoreTurn.Patience, interrupt.Token);
    }

    /// <summary>Runs a command, whoever asked for it.</summary>
    public static Task<int> ExecuteAsync(string[] args, CancellationToken cancel) => ExecuteAsync(args, StoreTurn.Patience, cancel);

    /// <summary>Runs a command that waits so long for the store.</summary>
    public static Task<int> ExecuteAsync(string[] args, TimeSpan patience, CancellationToken cancel) => ExecuteAsync(CommandCall.Of(args), patience, cancel);

    /// <summary>The <see cref="StoreCommands"/> of this program: those that a running node carries out for others.</summary>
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
            if (CommandIo.Current is not null) return await DoAsync(call, patience, cancel);   // prepared by the process that it was typed in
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

    // A node that is starting has the store before it can be asked, and one that is stopping still has it: then both ways are tried again.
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
                // That node does it.
            }
            catch (JournalException held) when (canCopy && held.Fault == JournalFault.Locked)
            {
                return await StoreCopy.ReadAsync(CommandContext.DataDirectoryOf(call.Parsed), call.IsJson, HereAsync, cancel);
            }
        }

        Task<int> HereAsync() => call.Parsed.InvokeAsync(OwnHandlers, cancel);
    }

    // One process at a time holds a store. While a node serves it, that node carries out the commands.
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

    // Checked first: later steps need files of their own, and would report those as missing, or as a bug.
    private static int TooFewFiles()
    {
        Failure.Write(Console.Error, json: false, ExitCode.Store, OpenFiles.TooFew(OpenFiles.ForCommands));
        return ExitCode.Store;
    }

    private static readonly InvocationConfiguration OwnHandlers = new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
}
