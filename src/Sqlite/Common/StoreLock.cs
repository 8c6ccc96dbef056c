using System.Collections.Concurrent;
using System.Diagnostics;
using Hhs.Actors.Journal;

namespace Hhs.Sqlite;

/// <summary>Gives one process exclusive use of a store, through an operating system lock on a file beside it.</summary>
/// <remarks>
/// The system releases the lock when the process ends, even by SIGKILL, so a crash leaves nothing to clean up.
/// The holder's process id and name are in a separate file, because other processes cannot read the locked one.
/// </remarks>
internal static class StoreLock
{
    // The locks that Reserve has taken and Take has not claimed yet. The key is the store's full path.
    private static readonly ConcurrentDictionary<string, FileStream> Reserved = new(StringComparer.Ordinal);

    /// <summary>Locks the store, or returns the lock that this process has reserved for it. Dispose the stream to release the lock.</summary>
    internal static FileStream Take(string storePath) => Reserved.TryRemove(Path.GetFullPath(storePath), out var lockFile) ? lockFile : TakeNew(storePath);

    /// <summary>
    /// Locks the store before it is opened. The next call of <see cref="Take"/> in this process claims the lock.
    /// Until then, disposing the result releases the lock.
    /// </summary>
    internal static IDisposable Reserve(string storePath)
    {
        storePath = Path.GetFullPath(storePath);
        var lockFile = TakeNew(storePath);
        Reserved[storePath] = lockFile;
        return new Reservation(new(storePath, lockFile));
    }

    /// <summary>Returns whether a file could not be opened because it is locked.</summary>
    internal static bool IsHeldElsewhere(IOException failure) => failure.HResult is LinuxWouldBlock or MacWouldBlock or WindowsSharingViolation;

    private static FileStream TakeNew(string storePath)
    {
        try
        {
            if (Path.GetDirectoryName(storePath) is { Length: > 0 } directory) Directory.CreateDirectory(directory);
            var lockFile = Lock(storePath + Suffix);
            WriteHolder(storePath, isApp: false);
            return lockFile;
        }
        catch (IOException e) when (IsHeldElsewhere(e))
        {
            throw JournalFaults.Of(JournalFault.Locked, storePath, $"another process has it open, or another node of this one{DescribeHolder(storePath)}", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (JournalFaults.IsDiskUnavailable(storePath)) throw JournalFaults.Of(JournalFault.InputOutput, storePath, "its disk does not answer", e);
            throw JournalFaults.Of(JournalFault.Unwritable, storePath, e.Message.TrimEnd('.'), e);
        }
    }

    private static FileStream Lock(string file)
    {
        try
        {
            return new(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 1);
        }
        catch (Exception e) when (File.Exists(file) && (e is UnauthorizedAccessException || e.HResult == ReadOnlyFileSystem))
        {
            // The lock file is not writable, so open it for reading. That is enough to lock it, and lets a read-only store be used.
            return new(file, FileMode.Open, FileAccess.Read, FileShare.None, bufferSize: 1);
        }
    }

    // This process's id and name, computed once. On Linux the name is read from /proc/self/comm, because Process.ProcessName would also
    // read the state of all threads. That file truncates long names, so those still come from Process.
    private static readonly Lazy<string> ThisProcess = new(() =>
    {
        string name = OperatingSystem.IsLinux() ? File.ReadAllText("/proc/self/comm").TrimEnd('\n') : "";
        if (name.Length is > 0 and < ProcNameLengthMax) return $"{Environment.ProcessId} {name}";
        using var own = Process.GetCurrentProcess();
        return $"{own.Id} {own.ProcessName}";
    });

    /// <summary>
    /// Writes this process's id and name to the store's <c>.holder</c> file, which tells other processes who has the lock.
    /// <paramref name="isApp"/> marks a node that is embedded in an app, and so accepts no command-line commands.
    /// </summary>
    internal static void WriteHolder(string storePath, bool isApp)
    {
        if (!CanInspectProcesses) return;
        try
        {
            File.WriteAllText(storePath + HolderSuffix, isApp ? ThisProcess.Value + AppLine : ThisProcess.Value);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Ignore the error: the file that names the locking process is used only for messages.
        }
    }

    /// <summary>
    /// Returns a suffix for an error message that names the process which has locked the store, such as ": process 42 (hhs)".
    /// Returns an empty string if the process is unknown.
    /// </summary>
    internal static string DescribeHolder(string storePath) => ReadHolder(storePath) is { } holder ? $": process {holder.Id} ({holder.Name})" : "";

    /// <summary>Returns whether a node inside a running app holds the store.</summary>
    internal static bool IsHeldByApp(string storePath) => ReadHolder(storePath) is { IsApp: true };

    // Reads from the .holder file which process has locked the store. Returns null unless a process with that id and name is still running.
    // The file may be stale, and an error message that names the wrong process could lead a user to kill it.
    private static (int Id, string Name, bool IsApp)? ReadHolder(string storePath)
    {
        if (!CanInspectProcesses) return null;
        try
        {
            string recorded = File.ReadAllText(storePath + HolderSuffix);
            if (!int.TryParse(recorded.Split(' ')[0], out int id)) return null;
            using var holder = Process.GetProcessById(id);
            bool isApp = recorded == $"{id} {holder.ProcessName}{AppLine}";
            return isApp || recorded == $"{id} {holder.ProcessName}" ? (id, holder.ProcessName, isApp) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException or InvalidOperationException)
        {
            return null;
        }
    }

    private static bool CanInspectProcesses => !OperatingSystem.IsIOS() && !OperatingSystem.IsTvOS() && !OperatingSystem.IsAndroid();

    private sealed class Reservation(KeyValuePair<string, FileStream> lockFile) : IDisposable
    {
        public void Dispose()
        {
            if (Reserved.TryRemove(lockFile)) lockFile.Value.Dispose();
        }
    }

    /// <summary>The suffix of the lock file's name.</summary>
    internal const string Suffix = ".lock";

    /// <summary>The suffix of the file that names the process which holds the lock.</summary>
    internal const string HolderSuffix = ".holder";

    private const string AppLine = "\napp";
    private const int ProcNameLengthMax = 15;
    private const int ReadOnlyFileSystem = 30;
    private const int LinuxWouldBlock = 11;
    private const int MacWouldBlock = 35;
    private const int WindowsSharingViolation = unchecked((int)0x80070020);
}
