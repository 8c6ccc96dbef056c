namespace Hhs.Actors.Journal;

/// <summary>Detection of stores that lie on another machine's disk.</summary>
/// <remarks>
/// Another machine can open such a store at the same time. Some file servers have no locks, and two writers damage the store.
/// These count as local: encrypted folders (gocryptfs), disks of other systems (ntfs-3g), and a virtual machine's host drives (9p of WSL, virtiofs).
/// </remarks>
internal static class NetworkDrive
{
    /// <summary>The kind of network drive that a file is on, such as <c>nfs4</c>; null if it is on none, as far as the system tells.</summary>
    internal static string? Of(string path)
    {
        try
        {
            if (OperatingSystem.IsLinux())
            {
                if (FileNumber.Of(path) is not { } file) return null;
                string? kind = KindOf(file, File.ReadLines("/proc/self/mountinfo"));
                return kind is not null && IsNetwork(kind) ? kind : null;
            }
            var drive = new DriveInfo(OperatingSystem.IsWindows() ? Path.GetPathRoot(path)! : path);
            return drive.DriveType == DriveType.Network || IsNetwork(drive.DriveFormat) ? drive.DriveFormat : null;
        }
        catch (ArgumentException)
        {
            return "UNC";   // \\\\server\\share, which is no drive
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // 36 35 0:98 /root /mount/point options - KIND source options
    internal static string? KindOf(FileNumber file, IEnumerable<string> mounts)
    {
        string disk = $" {(uint)file.Disk}:{file.Disk >> 32} ";
        string? mount = mounts.FirstOrDefault(line => line.Contains(disk, StringComparison.Ordinal));
        return mount?[(mount.IndexOf(" - ", StringComparison.Ordinal) + 3)..].Split(' ')[0];
    }

    internal static bool IsNetwork(string kind) => Kinds.Contains(kind.StartsWith("fuse.", StringComparison.Ordinal) ? kind["fuse.".Length..] : kind);

    private static readonly HashSet<string> Kinds = new(StringComparer.Ordinal)
    {
        "afpfs", "afs", "beegfs", "ceph", "cifs", "davfs", "davfs2", "gcsfuse", "glusterfs", "lustre",
        "ncpfs", "nfs", "nfs4", "rclone", "s3fs", "smb2", "smb3", "smbfs", "sshfs", "webdav",
    };
}
