using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Peer;

/// <summary>Words the errors of an app's store. The database's own messages advise the operator of a node.</summary>
internal static class StoreErrors
{
    public static JournalException OfDatabase(DeviceFiles files, JournalException failure)
    {
        string? cause = failure.Fault == JournalFault.Full ? "the disk is full" : failure.Cause;
        return new(failure.Fault, $"{files.Database}: {cause}. {AdviceFor(failure.Fault)}", failure) { IsTransient = failure.IsTransient };
    }

    /// <summary>Explains an exception of the file system.</summary>
    public static JournalException OfFolder(DeviceFiles files, Exception failure) => failure.HResult switch
    {
        LockedOnLinux or LockedOnApple or LockedOnWindows => new(
            JournalFault.Locked,
            $"{files.Folder} is in use by another process, or by another HhsPeer: close that one, or choose another folder.",
            failure),
        FullOnUnix or FullOnWindows => new(JournalFault.Full, $"The folder {files.Folder} cannot be written, because the disk is full.", failure),
        _ => new(JournalFault.Unwritable, $"The folder {files.Folder} cannot be written: {failure.Message}", failure),
    };

    public static string AdviceFor(JournalFault fault) => fault switch
    {
        JournalFault.Corrupt or JournalFault.NotADatabase => "Restore a backup, or move the damaged folder away and sync again.",
        JournalFault.DamagedRecord => "The damaged data will be fetched again from a peer that has it.",
        JournalFault.ForeignSchema => "The file belongs to another program: choose another folder.",
        JournalFault.Full => "Free some space, and try again.",
        JournalFault.Locked => "Close the other program that uses the file.",
        JournalFault.NewerSchema => "Install the newer release of the app again.",
        JournalFault.Unwritable => "Make sure that the folder's files are in place and writable, or restart the app.",
        _ => "Check the disk.",
    };

    private const int LockedOnLinux = 11, LockedOnApple = 35, LockedOnWindows = unchecked((int)0x80070020);
    private const int FullOnUnix = 28, FullOnWindows = unchecked((int)0x80070070);
}
