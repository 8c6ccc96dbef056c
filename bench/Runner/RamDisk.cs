namespace Hhs.Bench.Runner;

/// <summary>Temporary folders in memory, where the system has such a file system.</summary>
internal static class RamDisk
{
    /// <summary>Creates a folder in memory, or on disk if there is too little room.</summary>
    public static DirectoryInfo CreateFolder(long bytesNeeded)
    {
        if (!Directory.Exists(Root) || new DriveInfo(Root).AvailableFreeSpace < bytesNeeded) return Directory.CreateTempSubdirectory();
        return CounterpartOf(new(Path.GetTempPath())).CreateSubdirectory(Path.GetRandomFileName());
    }

    /// <summary>Returns the folder in memory that a process with this temporary folder uses. The <see cref="Supervisor"/> deletes both.</summary>
    public static DirectoryInfo CounterpartOf(DirectoryInfo temporaryFolder) => new(Path.Combine(Root, temporaryFolder.Name));

    private const string Root = "/dev/shm";
}
