using System.Diagnostics;
using Hhs.Actors.Journal;

namespace Hhs.Node.Control;

/// <summary>A command's turn at a store, which one process at a time can have: it waits for the others.</summary>
/// <param name="nodesCanDoIt">Whether a running node can carry the command out.</param>
/// <param name="patience">How long one other process may have the store.</param>
/// <param name="cancel">Ends the wait.</param>
internal sealed class StoreTurn(bool nodesCanDoIt, TimeSpan patience, CancellationToken cancel)
{
    private static readonly AsyncLocal<StoreTurn?> Ambient = new();
    private readonly Stopwatch _waited = new();
    private string? _waitedFor;

    /// <summary>Whether the command waits for an app to end. A command that reads a copy, or that needs a running node, gains nothing by it.</summary>
    public bool WaitsForApp { get; set; } = true;

    /// <summary>Runs a command that takes its turn by <see cref="TakeAsync"/> when it opens the store.</summary>
    public async Task<int> RunAsync(Func<Task<int>> command)
    {
        Ambient.Value = this;
        return await command();
    }

    /// <summary>Takes the store for what the running command opens next; disposing of the answer lets go, if nothing was opened.</summary>
    /// <exception cref="JournalException">Somebody has had it for too long, or a node that serves has it and cannot help.</exception>
    /// <exception cref="ServedException">A node that was starting is there now.</exception>
    public static Task<IDisposable> TakeAsync(string dataDirectory) => Current.TakeStoreAsync(dataDirectory, JournalStore.FileName);

    /// <summary>The same for a command that needs a running node. It fails at once if an app has the store.</summary>
    public static Task<IDisposable> TakeWithoutAppAsync(string dataDirectory)
    {
        var turn = Current;
        turn.WaitsForApp = false;
        return turn.TakeStoreAsync(dataDirectory, JournalStore.FileName);
    }

    /// <summary>The same for a command on a shared store. It takes its turn among commands, and a node can start while it runs.</summary>
    public static async Task<IDisposable> TakeSharedAsync(string dataDirectory)
    {
        var turn = Current;
        var amongCommands = await turn.TakeStoreAsync(dataDirectory, JournalStore.CommandsName);
        try
        {
            (await turn.TakeStoreAsync(dataDirectory, JournalStore.FileName)).Dispose();   // a node that is starting carries the command out
            return amongCommands;
        }
        catch
        {
            amongCommands.Dispose();
            throw;
        }
    }

    private static StoreTurn Current => Ambient.Value ?? new(false, Patience, CancellationToken.None);

    private async Task<IDisposable> TakeStoreAsync(string dataDirectory, string name)
    {
        string path = Path.Combine(dataDirectory, name);
        while (true)
        {
            try
            {
                return StoreLock.Reserve(path);
            }
            catch (JournalException held) when (held.Fault == JournalFault.Locked)
            {
                bool isPatient = HasPatienceWith(held.Message);
                if (!(isPatient && WaitsForApp) && StoreLock.IsHeldByApp(path)) throw HeldByApp(path, held);
                if (!isPatient) throw;
                // A node serves until it is told to stop: whoever needs the store for itself would wait in vain.
                bool served = ControlClient.IsServed(dataDirectory);
                if (served && !nodesCanDoIt) throw;
                await Task.Delay(Often, cancel);
                if (served) throw new ServedException();
            }
        }
    }

    private static JournalException HeldByApp(string path, JournalException held) => new(
        JournalFault.Locked,
        $"The journal {path}: another process has it open{StoreLock.HolderOf(path)}. It is a .NET app, whose node takes no commands. "
            + "While it runs, 'hhs backup' works, and so do reads such as 'hhs list', 'show', 'history', 'log', 'query' and 'export'. "
            + "For its peers, call Peers.ListAsync of its HhsNode. For its actors, call Actors.",
        held);

    // The message names the process. Where many wait, each has its turn, and the patience is for one.
    private bool HasPatienceWith(string holder)
    {
        if (holder != _waitedFor) _waited.Restart();
        _waitedFor = holder;
        return _waited.Elapsed < patience;
    }

    /// <summary>What a command has, if nothing else is said: many times what another takes.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Often = TimeSpan.FromMilliseconds(50);
}

/// <summary>A node has the store now, and can carry the command out.</summary>
internal sealed class ServedException() : Exception("a node has the store now");
