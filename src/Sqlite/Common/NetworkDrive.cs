using Hhs.Replicas;

namespace Hhs.Sqlite;

/// <summary>Detects that a store is on a network drive, so that the user can be warned.</summary>
/// <remarks>
/// Another machine can open such a store at the same time, because some file servers do not support locks. Two writers then damage the store.
/// These count as local: encrypted folders (gocryptfs), disks of other systems (ntfs-3g), and a virtual machine's host drives (9p of WSL, virtiofs).
/// </remarks>
internal static class NetworkDrive
{
    /// <summary>Returns the type of the network file system that a file is on, such as <c>nfs4</c>. Returns null if it is local or unknown.</summary>
    internal static string? Of(string path)
    {
        try
        {
            if (OperatingSystem.IsLinux())
            {
                if (FileIdentity.Of(path) is not { } file) return null;
                string? kind = KindOf(file, File.ReadLines("/proc/self/mountinfo"));
                return kind is not null && IsNetwork(kind) ? kind : null;
            }
            var drive = new DriveInfo(OperatingSystem.IsWindows() ? Path.GetPathRoot(path)! : path);
            return drive.DriveType == DriveType.Network || IsNetwork(drive.DriveFormat) ? drive.DriveFormat : null;
        }
        catch (ArgumentException)
        {
            return "UNC";   // DriveInfo throws for a UNC path (\\server\share), which is always a network location.
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // Returns the file system type from lines of /proc/self/mountinfo, such as "36 35 0:98 /root /mount/point options - TYPE source options".
    internal static string? KindOf(FileIdentity file, IEnumerable<string> mounts)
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
