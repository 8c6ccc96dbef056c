using System.CommandLine.Invocation;
using Hhs.Actors;
using Hhs.Actors.Journal;

namespace Hhs.Node;

/// <summary>The entry point of <c>hhs</c>. It runs one command, and turns an exception into a message and an exit code.</summary>
internal static class Program
{
    /// <summary>Runs a command in the node that has the store open, or in this process if no such node is running.</summary>
    public static async Task<int> Main(string[] args)
    {
        InheritedFiles.SilenceClosedOutputs();
        if (FileDescriptorLimit.Max < FileDescriptorLimit.MinForCommands) return ReportTooFewFiles();
        using var interrupt = new InterruptSignal();
        InputText.InstallOnConsole();
        return await ExecuteAsync(CommandCall.OfProcess(args), StoreAccess.DefaultTimeout, interrupt.Token);
    }

    /// <summary>Runs a command line with the default timeout for the store's lock, and returns the exit code.</summary>
    public static Task<int> ExecuteAsync(string[] args, CancellationToken cancel) => ExecuteAsync(args, StoreAccess.DefaultTimeout, cancel);

    /// <summary>Runs a command line with the given timeout for the store's lock, and returns the exit code.</summary>
    public static Task<int> ExecuteAsync(string[] args, TimeSpan lockTimeout, CancellationToken cancel) =>
        ExecuteAsync(CommandCall.Of(args), lockTimeout, cancel);

    /// <summary>
    /// Resolves a command line that another process has forwarded to this node.
    /// Returns a function that runs the command, or null if the command cannot be forwarded. Implements <see cref="StoreCommands"/>.
    /// </summary>
    public static Func<CancellationToken, Task<int>>? ResolveForwarded(string[] args)
    {
        var call = CommandCall.Of(args);
        return call.ForwardableKind is null ? null : cancel => ExecuteAsync(call, StoreAccess.DefaultTimeout, cancel);
    }

    private static async Task<int> ExecuteAsync(CommandCall call, TimeSpan lockTimeout, CancellationToken cancel)
    {
        if (call.Parsed.Action is ParseErrorAction) return ReportParseErrors(call);
        try
        {
            // This is a command that another process forwarded to this node. That process has already done the preparation below.
            if (CommandIo.Current is not null) return await DispatchAsync(call, lockTimeout, cancel);
            InputText.RequireUtf8(call.Arguments);
            using var watchdog = call.ForwardableKind is { HandlesCancellation: false } ? new ShutdownWatchdog(call.IsJson, cancel) : null;
            using var prepared = await PreparedCommand.PrepareAsync(call.Parsed, call.Arguments, cancel);
            return await DispatchAsync(call.With(prepared.Arguments), lockTimeout, cancel);
        }
        catch (Exception failure)
        {
            var (code, message) = Failure.Of(failure);
            Failure.Write(Console.Error, call.IsJson, code, LongArguments.Shorten(message, call.Parsed));
            return code;
        }
    }

    // Forwards the command to a running node, or else runs it in this process.
    // A node that is starting or stopping holds the store's lock but accepts no commands, so for a moment neither way works.
    // The loop then tries again.
    private static async Task<int> DispatchAsync(CommandCall call, TimeSpan lockTimeout, CancellationToken cancel)
    {
        bool canCopy = CommandIo.Current is null && call.ForwardableKind is { Store: StoreUse.ServedOrCopy } kind && !kind.Writes(call.Parsed);
        if (canCopy && lockTimeout > StoreCopy.LockTimeout) lockTimeout = StoreCopy.LockTimeout;
        var storeAccess = new StoreAccess(canForward: call.ForwardableKind is not null, lockTimeout, cancel) { WaitsForApp = !canCopy };
        while (true)
        {
            try
            {
                return await TryForwardAsync(call, cancel) ?? await storeAccess.RunAsync(RunLocallyAsync);
            }
            catch (StoreServedException)
            {
                // A node serves the store now, so the next iteration forwards the command to that node.
            }
            catch (JournalException locked) when (canCopy && locked.Fault == JournalFault.Locked)
            {
                return await StoreCopy.ReadAsync(CommandContext.DataDirectoryOf(call.Parsed), call.IsJson, RunLocallyAsync, cancel);
            }
        }

        Task<int> RunLocallyAsync() => call.Parsed.InvokeAsync(NoDefaultHandlers, cancel);
    }

    // Only one process at a time can open a store, so the command is forwarded to the node that serves the store.
    // Returns the exit code, or null if the command must run in this process.
    private static async Task<int?> TryForwardAsync(CommandCall call, CancellationToken cancel)
    {
        if (CommandIo.Current is not null) return null;
        if (call.ForwardableKind is not { } kind || kind.DrawsLocally(call.Parsed)) return null;
        string folder = CommandContext.DataDirectoryOf(call.Parsed);
        return await ControlClient.TryRunAsync(folder, call.Arguments, ResumableWrites.ResumeHint(call.Arguments), cancel);
    }

    private static int ReportParseErrors(CommandCall call)
    {
        string message = LongArguments.Shorten(string.Join(" ", call.Parsed.Errors.Select(e => e.Message)), call.Parsed);
        Failure.Write(Console.Error, call.IsJson, ExitCode.BadInput, $"{message} See: {string.Join(' ', call.CommandNames)} --help");
        return ExitCode.BadInput;
    }

    // Reports that the limit on open files is too low, and returns the exit code.
    // Main checks the limit first, because a later failure to open a file would be misreported as a missing file or as a bug.
    private static int ReportTooFewFiles()
    {
        Failure.Write(Console.Error, json: false, ExitCode.Store, FileDescriptorLimit.TooLowMessage(FileDescriptorLimit.MinForCommands));
        return ExitCode.Store;
    }

    private static readonly InvocationConfiguration NoDefaultHandlers = new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null };
}
