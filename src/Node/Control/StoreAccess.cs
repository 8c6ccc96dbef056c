using System.Diagnostics;
using Hhs.Actors.Journal;

namespace Hhs.Node.Control;

/// <summary>Acquires the store's lock for a command, and waits while another process holds it.</summary>
/// <param name="canForward">Whether a running node can execute the command.</param>
/// <param name="timeout">How long to wait for each process that holds the lock.</param>
/// <param name="cancel">Cancels the wait.</param>
internal sealed class StoreAccess(bool canForward, TimeSpan timeout, CancellationToken cancel)
{
    private static readonly AsyncLocal<StoreAccess?> Ambient = new();
    private readonly Stopwatch _waited = new();
    private string? _lastHolder;

    /// <summary>Whether to wait while an app holds the lock. Waiting is pointless for a command that can read a copy, or that needs a running node.</summary>
    public bool WaitsForApp { get; set; } = true;

    /// <summary>Runs a command with this instance as the ambient context, which <see cref="ReserveAsync"/> uses when the command opens the store.</summary>
    public async Task<int> RunAsync(Func<Task<int>> command)
    {
        Ambient.Value = this;
        return await command();
    }

    /// <summary>
    /// Reserves the store's lock for the journal that the current command opens next. Disposing of the result releases an unused reservation.
    /// </summary>
    /// <exception cref="JournalException">
    /// Another process has held the lock for too long, or a serving node holds it and cannot execute the command.
    /// </exception>
    /// <exception cref="StoreServedException">A node has finished starting, and can execute the command.</exception>
    public static Task<IDisposable> ReserveAsync(string dataDirectory) => Current.WaitForLockAsync(dataDirectory, JournalStore.FileName);

    /// <summary>Reserves the store's lock for a command that needs a running node. Fails at once if an app holds the lock.</summary>
    public static Task<IDisposable> ReserveWithoutAppAsync(string dataDirectory)
    {
        var access = Current;
        access.WaitsForApp = false;
        return access.WaitForLockAsync(dataDirectory, JournalStore.FileName);
    }

    /// <summary>Reserves a shared store for a command. The reservation excludes only other commands, so a node can start while the command runs.</summary>
    public static async Task<IDisposable> ReserveSharedAsync(string dataDirectory)
    {
        var access = Current;
        var commandsLock = await access.WaitForLockAsync(dataDirectory, JournalStore.CommandLockName);
        try
        {
            // If a node is starting, this waits until that node can execute the command.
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
                // A serving node holds the lock until it is stopped, so a command that needs the store for itself would wait in vain.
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

    // The holder is the lock's error message, which names the process. The timeout restarts for each new holder,
    // because many commands may be waiting and get the lock one after another.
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
