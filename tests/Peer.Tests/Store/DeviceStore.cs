using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Peer.Tests.Store;

/// <summary>A temporary folder for a device's SQLite store.</summary>
internal sealed class DeviceStore : IDisposable
{
    public string Folder { get; } = Directory.CreateTempSubdirectory("hhs-device-store-").FullName;

    public string Database => Path.Join(Folder, "device.db");

    public long Bytes => new DirectoryInfo(Folder).GetFiles().Sum(file => file.Length);

    public SqliteJournal Open(int blockEntries = 256) => SqliteJournal.Open(Database, SqliteOptions.Device with { BlockEntries = blockEntries });

    /// <summary>Runs a statement without the journal's knowledge, and returns its first number.</summary>
    public long Query(string sql)
    {
        using var session = new SqliteSession(Database, SessionMode.ReadWrite, cacheKibibytes: 64);
        return session.QueryNumber(sql);
    }

    /// <summary>Returns the files as a kill would leave them now.</summary>
    public DeviceStore Killed()
    {
        var copy = new DeviceStore();
        File.WriteAllBytes(copy.Database, Read());
        File.WriteAllBytes(copy.Database + "-wal", Read("-wal"));
        return copy;
    }

    public byte[] Read(string suffix = "")
    {
        using var file = new FileStream(Database + suffix, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        byte[] bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }

    public void Dispose() => Directory.Delete(Folder, recursive: true);
}
