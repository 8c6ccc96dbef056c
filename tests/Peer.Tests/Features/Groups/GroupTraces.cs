using System.Text;
using System.Text.Json;
using Hhs.Actors.Journal;
using Hhs.Groups;
using Hhs.Model.Hashing;
using Hhs.Replicas;

namespace Hhs.Peer.Tests.Groups;

/// <summary>Searches a folder for a text, and for samples of the ciphertexts that a group once had. A key that still exists may open any of those.</summary>
internal sealed class GroupTraces(string text)
{
    private readonly StoreTraces _traces = new StoreTraces().WithBytes("text", Encoding.UTF8.GetBytes(text));

    /// <summary>Takes a sample of each record of the group's chapters, bases and diary.</summary>
    public void RecordLogs(IJournal journal, ContentHash group)
    {
        foreach (var log in Hhs.Replicas.GroupLogs.Of(journal, group).Where(log => !log.Name.StartsWith("roster", StringComparison.Ordinal)))
        {
            // The first entry only names the log.
            foreach (var entry in journal.ReadIndex(log.Id).Skip(1).ToList())
            {
                if (!journal.TryReadPayload(log.Id, entry.Header.Hash, out var json)) continue;
                var (kind, record) = (log.Name.Split('/')[0], JsonElement.Parse(json.Span).GetProperty("record").GetBytesFromBase64());
                if (kind == "chapter") RecordBlock(Block.TryRead(group, record, out _)!);
                else Record(kind, record);
            }
        }
    }

    /// <summary>Takes a sample of each entry of a space, after the first ones.</summary>
    public void RecordSpace(IJournal journal, ContentHash space, int skipped)
    {
        foreach (var entry in journal.ReadIndex(space).Skip(skipped).ToList())
        {
            Assert.True(journal.TryReadPayload(space, entry.Header.Hash, out var json));
            var fields = JsonElement.Parse(json.Span).EnumerateObject().Select(field => Encoding.UTF8.GetBytes(field.Value.ToString()));
            Record("space", fields.MaxBy(value => value.Length));
        }
    }

    public void RecordSnapshots(string folder)
    {
        foreach (string file in SnapshotsIn(folder)) Record("snapshot", File.ReadAllBytes(file));
    }

    public static string[] SnapshotsIn(string folder) => Directory.GetFiles(folder, "*.snapshot-*", SearchOption.AllDirectories);

    /// <summary>Returns the kinds of traces in one file, in order. It may be a page's store.</summary>
    public string[] In(byte[] file) => KindsOf(_traces.InBytes("a file", PageStoreFile.Unpack(file)));

    /// <summary>Returns the kinds of traces in a folder, in order. It searches a copy, so a running host gets no chance to tidy up.</summary>
    public string[] In(string folder)
    {
        var copy = Directory.CreateTempSubdirectory("hhs-traces");
        try
        {
            foreach (var file in new DirectoryInfo(folder).GetFiles("*", SearchOption.AllDirectories)) Copy(file, Path.Join(copy.FullName, file.Name));
            return KindsOf(_traces.InFolder(copy.FullName));
        }
        finally
        {
            copy.Delete(recursive: true);
        }
    }

    // Other parts of a block, such as its authors' keys, are also in the roster, which stays.
    private void RecordBlock(Block block)
    {
        foreach (var entry in block.Entries)
        {
            Record("chapter", entry.Bytes.Span[^SignatureCheck.Bytes..]);
            if (entry.Body is ChapterEntry.Transaction(_, _, _, var ciphertext)) Record("chapter", ciphertext.Span);
        }
    }

    private void Record(string kind, ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length >= SampleBytes) _traces.WithBytes(kind, bytes.Slice((bytes.Length - SampleBytes) / 2, SampleBytes).ToArray());
    }

    private static string[] KindsOf(string[] traces) => [.. traces.Select(trace => trace.Split(" in ")[0]).Distinct().Order(StringComparer.Ordinal)];

    private static void Copy(FileInfo file, string to)
    {
        try
        {
            // Lock files cannot be opened. They are empty, or have one fixed line.
            if (file.Length == 0 || file.Name == DeviceFiles.MarkerName) return;
            using var source = file.Open(FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using var target = File.Create(to);
            source.CopyTo(target);
        }
        catch (FileNotFoundException)
        {
            // The host has just replaced its snapshot.
        }
    }

    private const int SampleBytes = 48;
}
