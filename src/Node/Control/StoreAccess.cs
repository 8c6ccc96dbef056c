using System.Diagnostics;
using Hhs.Actors;
using Hhs.Actors.Journal;
using Hhs.Sqlite;

namespace Hhs.Node;

/// <summary>Acquires the store's lock for a command, and waits while another process holds it.</summary>
/// <param name="canForward">Whether a running node can execute the command.</param>
/// <param name="timeout">How long to wait for each process that holds the lock.</param>
/// <param name="cancel">Cancels the wait.</param>
internal sealed class StoreAccess(bool canForward, TimeSpan timeout, CancellationToken cancel)
{
    private static readonly AsyncLocal<StoreAccess?> Ambient = new();
    private readonly Stopwatch _waited = new();
    private string? _lastHolder;

    /// <summary>
    /// The store's lock may be held by an app that embeds this library. This says whether to wait for that app.
    /// A command does not wait if it can read a copy of the store, or if it needs a running <c>hhs</c> node.
    /// </summary>
    public bool WaitsForApp { get; set; } = true;

    /// <summary>Runs a command with this instance as the ambient context, which <see cref="ReserveAsync"/> uses when the command opens the store.</summary>
    public async Task<int> RunAsync(Func<Task<int>> command)
    {
        Ambient.Value = this;
        return await command();
    }

    /// <summary>
    /// Acquires the store's lock, and holds it until the current command opens the store.
    /// If the store is never opened, disposing of the result releases the lock.
    /// </summary>
    /// <exception cref="JournalException">
    /// Another process has held the lock for too long, or a running node holds it and the command cannot be forwarded to that node.
    /// </exception>
    /// <exception cref="StoreServedException">A node has finished starting, and the command must be forwarded to it.</exception>
    public static Task<IDisposable> ReserveAsync(string dataDirectory) => Current.WaitForLockAsync(dataDirectory, JournalStore.FileName);

    /// <summary>
    /// Acquires the store's lock, for a command that needs a running <c>hhs</c> node.
    /// Fails at once if an app that embeds this library holds the lock, because such an app accepts no commands.
    /// </summary>
    public static Task<IDisposable> ReserveWithoutAppAsync(string dataDirectory)
    {
        var access = Current;
        access.WaitsForApp = false;
        return access.WaitForLockAsync(dataDirectory, JournalStore.FileName);
    }

    /// <summary>
    /// Locks a store that several processes can use at once, such as a PostgreSQL database.
    /// The lock keeps out only other commands, so a node can start while this command runs.
    /// </summary>
    public static async Task<IDisposable> ReserveSharedAsync(string dataDirectory)
    {
        var access = Current;
        var commandsLock = await access.WaitForLockAsync(dataDirectory, JournalStore.CommandLockName);
        try
        {
            // Check for a node that is still starting, by briefly taking the store's main lock.
            // If a node holds that lock, this waits until the command can be forwarded to the node.
            (await access.WaitForLockAsync(dataDirectory, JournalStore.FileName)).Dispose();
            return commandsLock;
        }
        catch
        {
            commandsLock.Dispose();
            throw;
        }
    }

    private static StoreAccess Current => Ambient.Value ?? new(false, DefaultTimeout, CancellationToken.None);

    private async Task<IDisposable> WaitForLockAsync(string dataDirectory, string name)
    {
        string path = Path.Combine(dataDirectory, name);
        while (true)
        {
            try
            {
                return StoreLock.Reserve(path);
            }
            catch (JournalException locked) when (locked.Fault == JournalFault.Locked)
            {
                bool isWithinTimeout = IsWithinTimeout(locked.Message);
                if (!(isWithinTimeout && WaitsForApp) && StoreLock.IsHeldByApp(path)) throw HeldByApp(path, locked);
                if (!isWithinTimeout) throw;
                // A running node holds the lock until it is stopped, so waiting for it is pointless.
                // Forward the command to that node if possible, and otherwise fail at once.
                bool served = ControlClient.IsServed(dataDirectory);
                if (served && !canForward) throw;
                await Task.Delay(PollInterval, cancel);
                if (served) throw new StoreServedException();
            }
        }
    }

    private static JournalException HeldByApp(string path, JournalException locked) => new(
        JournalFault.Locked,
        $"The journal {path}: another process has it open{StoreLock.DescribeHolder(path)}. It is a .NET app, whose node takes no commands. "
            + "While it runs, 'hhs backup' works, and so do reads such as 'hhs list', 'show', 'history', 'log', 'query' and 'export'. "
            + "For its peers, call Peers.ListAsync of its HhsNode. For its actors, call Actors.",
        locked);

    // Returns whether to keep waiting for the lock. `holder` is the lock's error message, which identifies the process that holds it.
    // The timeout restarts when that process changes, because many queued commands may get the lock one after another.
    private bool IsWithinTimeout(string holder)
    {
        if (holder != _lastHolder) _waited.Restart();
        _lastHolder = holder;
        return _waited.Elapsed < timeout;
    }

    /// <summary>The default time to wait for one holder of the lock. It is many times the duration of a typical command.</summary>
    public static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
}

/// <summary>Signals that a running node now has the store open, so the command must be forwarded to that node.</summary>
internal sealed class StoreServedException() : Exception("a node has the store now");
