using System.Collections.Concurrent;
using System.Diagnostics;

namespace Hhs.Actors.Journal;

/// <summary>Exclusive use of a store by one process: a lock of the operating system on a file beside it.</summary>
/// <remarks>
/// The system lets go when the holder ends in whatever way, SIGKILL included, so a crash leaves nothing to clean up. Who
/// the holder is stands in a file of its own, since nobody else can read one that is locked.
/// </remarks>
internal static class StoreLock
{
    // Taken by this process for what it is about to open.
    private static readonly ConcurrentDictionary<string, FileStream> Reserved = new(StringComparer.Ordinal);

    /// <summary>Takes the store, or what this process has reserved of it.</summary>
    internal static FileStream Take(string storePath) => Reserved.TryRemove(Path.GetFullPath(storePath), out var held) ? held : TakeAnew(storePath);

    /// <summary>Takes the store for the next in this process that opens it. Disposing of the answer lets go, if nobody has.</summary>
    internal static IDisposable Reserve(string storePath)
    {
        storePath = Path.GetFullPath(storePath);
        var held = TakeAnew(storePath);
        Reserved[storePath] = held;
        return new Reservation(new(storePath, held));
    }

    private static FileStream TakeAnew(string storePath)
    {
        try
        {
            if (Path.GetDirectoryName(storePath) is { Length: > 0 } directory) Directory.CreateDirectory(directory);
            var held = Lock(storePath + Suffix);
            SignAsHolder(storePath, isApp: false);
            return held;
        }
        catch (IOException e) when (e.HResult is LinuxWouldBlock or MacWouldBlock or WindowsSharingViolation)
        {
            throw JournalFaults.Of(JournalFault.Locked, storePath, $"another process has it open, or another node of this one{HolderOf(storePath)}", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            if (JournalFaults.IsAway(storePath)) throw JournalFaults.Of(JournalFault.InputOutput, storePath, "its disk does not answer", e);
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
            // What was stored can still be read, and reading is enough to lock.
            return new(file, FileMode.Open, FileAccess.Read, FileShare.None, bufferSize: 1);
        }
    }

    // Asked once: .NET tells a process's name only with the state of all its threads. A short one is whole where Linux has it.
    private static readonly Lazy<string> Own = new(() =>
    {
        string name = OperatingSystem.IsLinux() ? File.ReadAllText("/proc/self/comm").TrimEnd('\n') : "";
        if (name.Length is > 0 and < WholeNameMax) return $"{Environment.ProcessId} {name}";
        using var own = Process.GetCurrentProcess();
        return $"{own.Id} {own.ProcessName}";
    });

    /// <summary>Names this process as the holder of a store, and notes whether an app's node has the store: such a node takes no commands.</summary>
    internal static void SignAsHolder(string storePath, bool isApp)
    {
        try
        {
            File.WriteAllText(storePath + HolderSuffix, isApp ? Own.Value + AppLine : Own.Value);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A name for a message is not worth a failure.
        }
    }

    /// <summary>The process that has a store, as the end of a sentence; empty if it is unknown.</summary>
    internal static string HolderOf(string storePath) => ReadHolder(storePath) is { } holder ? $": process {holder.Id} ({holder.Name})" : "";

    /// <summary>Whether a node inside a running app has the store.</summary>
    internal static bool IsHeldByApp(string storePath) => ReadHolder(storePath) is { IsApp: true };

    // Null if that process has ended: the file can be left from an earlier holder, and a user may end the process that a message names.
    private static (int Id, string Name, bool IsApp)? ReadHolder(string storePath)
    {
        try
        {
            string signed = File.ReadAllText(storePath + HolderSuffix);
            if (!int.TryParse(signed.Split(' ')[0], out int id)) return null;
            using var holder = Process.GetProcessById(id);
            bool isApp = signed == $"{id} {holder.ProcessName}{AppLine}";
            return isApp || signed == $"{id} {holder.ProcessName}" ? (id, holder.ProcessName, isApp) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException or InvalidOperationException)
        {
            return null;
        }
    }

    private sealed class Reservation(KeyValuePair<string, FileStream> held) : IDisposable
    {
        public void Dispose()
        {
            if (Reserved.TryRemove(held)) held.Value.Dispose();
        }
    }

    /// <summary>What the name of the locked file has beyond the store's.</summary>
    internal const string Suffix = ".lock";

    /// <summary>What the name of the file with its holder's name has beyond the store's.</summary>
    internal const string HolderSuffix = ".holder";

    private const string AppLine = "\napp";
    private const int WholeNameMax = 15;
    private const int ReadOnlyFileSystem = 30;
    private const int LinuxWouldBlock = 11;
    private const int MacWouldBlock = 35;
    private const int WindowsSharingViolation = unchecked((int)0x80070020);
}
