using System.Buffers.Binary;

namespace Hhs.Hosting.Tests.Login.Replay;

/// <summary>Makes the folders that a crash of a running server would have left, by cutting SQLite's write-ahead log after each commit.</summary>
/// <remarks>The server must have started recently, so that SQLite has not moved the log into the database.</remarks>
internal sealed class CrashedStores(DataFolder folder)
{
    private readonly byte[] _database = Read(folder, Database), _logAtStart = Read(folder, Log);

    /// <summary>Returns a folder for each commit since this instance was created. The caller disposes of them.</summary>
    public IEnumerable<DataFolder> AfterEachCommit()
    {
        byte[] log = Read(folder, Log);
        Assert.Equal(_logAtStart[..LogHeaderBytes], log[..LogHeaderBytes]);
        int frameBytes = FrameHeaderBytes + BinaryPrimitives.ReadInt32BigEndian(log.AsSpan(PageSizeOffset));
        var frames = Enumerable.Range(0, (log.Length - LogHeaderBytes) / frameBytes).Select(number => LogHeaderBytes + (number * frameBytes));
        var commits = frames.Where(start => BinaryPrimitives.ReadInt32BigEndian(log.AsSpan(start + CommitOffset)) != 0);
        return commits.Where(start => start >= _logAtStart.Length).Select(start => Write(log[..(start + frameBytes)]));
    }

    private DataFolder Write(byte[] log)
    {
        var crashed = new DataFolder();
        File.Copy(Path.Combine(folder.Path, Identity), Path.Combine(crashed.Path, Identity));
        File.WriteAllBytes(Path.Combine(crashed.Path, Database), _database);
        File.WriteAllBytes(Path.Combine(crashed.Path, Log), log);
        return crashed;
    }

    private static byte[] Read(DataFolder folder, string name)
    {
        using var file = File.Open(Path.Combine(folder.Path, name), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        using var bytes = new MemoryStream();
        file.CopyTo(bytes);
        return bytes.ToArray();
    }

    private const string Identity = "identity.json", Database = "store.db", Log = "store.db-wal";
    private const int LogHeaderBytes = 32, PageSizeOffset = 8, FrameHeaderBytes = 24, CommitOffset = 4;
}
