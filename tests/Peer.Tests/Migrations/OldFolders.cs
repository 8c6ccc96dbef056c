using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Peer.Tests.App;
using Hhs.Replicas;
using Hhs.Sqlite;
using Hhs.Tests.Contracts;

namespace Hhs.Peer.Tests.Compatibility;

/// <summary>Writes and reads folders in the format of earlier releases.</summary>
public abstract class OldFolders : Apps
{
    private protected static readonly ContentHash Notes = SampleLog.ObjectId(1);

    /// <summary>Writes a store with a long log, a forked log, a whole and a partly fetched file, a dropped object, and settings.</summary>
    private protected DeviceFiles WriteOld(string name, Action<FileJournal>? more = null)
    {
        var files = new DeviceFiles(Directory.CreateDirectory(FolderOf(name)).FullName);
        using var old = OpenOld(files);
        old.PutSetting(StoreKeys.Identity, new byte[32]);
        old.Append(SampleLog.ObjectId(9), SampleLog.Entry("a dropped secret"));
        old.Append(Notes, [.. SampleLog.Chain(300)]);
        old.Append(SampleLog.ObjectId(2), [.. SampleLog.OfEitherSpelling(150, seed: 1)]);
        foreach (var photo in (JournalEntry[][])[Photo(1, pieces: 3), Photo(2, pieces: 3)[..2]]) old.Append(photo[0].Entry, photo);
        old.Drop(SampleLog.ObjectId(9));
        foreach (string setting in (string[])["unknown/Wörld 🌍", "unknown/\uFFFD", StoreKeys.PartEntry + "a/1", "deleted"])
            old.PutSetting(setting, new byte[] { 0, 1, 255 });
        old.PutSetting("deleted", null);
        old.PutSetting(StoreKeys.DroppedPrivate + SampleLog.ObjectId(9), ReadOnlyMemory<byte>.Empty);
        more?.Invoke(old);
        return files;
    }

    /// <summary>Opens a folder in the way of earlier releases.</summary>
    private protected static FileJournal OpenOld(DeviceFiles files)
    {
        var (records, pieces) = (new StoreFile(files.Marker), new StoreFile(files.OldPieces));
        try
        {
            return new(records, pieces, packing: PackingOptions.Never);
        }
        catch
        {
            records.Dispose();
            pieces.Dispose();
            throw;
        }
    }

    private protected void Migrate(DeviceFiles files, Action<double>? progress = null) =>
        new StoreMigration(files) { Warn = Warnings.Enqueue, Progress = progress }.LockAndRun().Dispose();

    private protected static string[] ReadOld(DeviceFiles files)
    {
        using var old = OpenOld(files);
        return [.. Describe(old).Where(line => !line.StartsWith("piece-places/", StringComparison.Ordinal))];
    }

    private protected static string[] ReadNew(DeviceFiles files)
    {
        using var store = SqliteJournal.OpenCopy(files.Database);
        return [.. Describe(store)];
    }

    /// <summary>Migrates, and checks that the database has exactly the expected data, and that no old data or draft is left.</summary>
    private protected void AssertMigrates(DeviceFiles files, string[] expected)
    {
        Migrate(files);
        Assert.Equal(expected, ReadNew(files));
        Assert.Equal(["device.db", "store.hhs"], new DirectoryInfo(files.Folder).GetFiles().Where(file => file.Length > 0).Select(file => file.Name).Order());
        Assert.Equal(FolderMarker.Text.ToArray(), File.ReadAllBytes(files.Marker));
    }

    private protected static string[] HashesOf(DeviceFiles files) =>
        [.. Directory.GetFiles(files.Folder).Order().Select(file => $"{file} {ContentHash.Of(File.ReadAllBytes(file))}")];

    private protected static JournalEntry[] Photo(int seed, int pieces)
    {
        var (random, piece) = (new Random(seed), new byte[PieceCodec.EncryptedBytes]);
        List<byte[]> texts = [];
        while (texts.Count < pieces)
        {
            random.NextBytes(piece);
            texts.Add(PieceJson.Of(piece).ToArray());
        }
        byte[] create = JsonText.Write(AttachmentPayloads.Create([.. texts.SelectMany(text => ContentHash.Of(text).ToBytes())]));
        List<JournalEntry> entries = [new(new(ContentHash.Of(create), Position.Empty), create, default)];
        foreach (byte[] text in texts) entries.Add(new(new(ContentHash.Of(text), Position.Of(entries[^1].Entry)), text, default));
        return [.. entries];
    }

    private static IEnumerable<string> Describe(IJournal store)
    {
        foreach (var (name, value) in store.Settings("")) yield return $"{name} = {Convert.ToHexString(value.Span)}";
        foreach (var id in store.Objects.Select(stored => stored.ObjectId))
        {
            foreach (var (number, entry) in store.ReadIndex(id).Index())
            {
                Assert.True(store.TryReadPayload(id, entry.Header.Hash, number, out var payload));
                yield return $"{id} {entry.Header.Hash} {ContentHash.Of(payload.Span)} {Convert.ToHexString(entry.Tags.Span)}";
            }
        }
    }
}
