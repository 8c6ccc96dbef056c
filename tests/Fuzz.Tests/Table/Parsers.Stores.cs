using System.Text;
using Hhs.Actors.Audiences;
using Hhs.Actors.Journal;
using Hhs.Loop;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Replicas;
using Hhs.Sqlite;

namespace Hhs.Fuzz.Tests;

internal static partial class Parsers
{
    private static IEnumerable<Parser> OfStores() =>
    [
        new("store-file", ["RecordFraming.TryReadNext"], () => [StoreFile([]), StoreFile([.. StoredChanges()])], bytes =>
        {
            try
            {
                using var journal = new FileJournal(new InputFile(bytes));
                int entries = journal.Objects.Sum(one => (int)one.EntryCount);
                return Reading.Taken(null, $"{journal.Quarantine.Count} {entries}");
            }
            catch (JournalException refused)
            {
                return Reading.Refused(refused.Message);
            }
        }) { BytesPerByte = 400, BytesFree = 256 << 10, Pace = 10_000 },
        new("store-change", ["StoredChange.Read"], () => StoredChanges().Select(change => change.ToRecord(Marked)[RecordFraming.HeaderBytes..]), bytes =>
        {
            try
            {
                return StoredChange.Read(bytes) is { } change ? Reading.Taken(() => change.ToRecord(Marked)[RecordFraming.HeaderBytes..], change.GetType().Name) : Reading.No;
            }
            catch (InvalidDataException refused)
            {
                return Reading.Refused(refused.Message);
            }
        }),
        new("frontier", ["FrontierCodec.TryRead"], () => [[], ContentHash.Of("a"u8).ToBytes()], bytes =>
        {
            // With the right checksum.
            byte[] sealedBytes = new byte[8 + bytes.Length];
            bytes.CopyTo(sealedBytes, 8);
            System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(sealedBytes, RecordCodec.FrontierChecksum(default, 5, bytes));
            return FrontierCodec.TryRead(default, 5, sealedBytes, out var frontier) ? Reading.Taken(() => FrontierCodec.Write(default, 5, frontier)[8..], $"{frontier?.Count}") : Reading.No;
        }) { LengthMax = 2 << 10 },
        new("record-prev", ["RecordCodec.TryReadPrev"], () => [[], [1], [0x80, 1, 2]], bytes =>
        {
            var prev = new List<long>();
            return RecordCodec.TryReadPrev(1000, bytes, prev) ? Reading.Taken(() => { byte[] to = new byte[(prev.Count * 5) + 1]; return to[..RecordCodec.WritePrev(1000, [.. prev], to)]; }, $"{prev.Count}") : Reading.No;
        }) { LengthMax = 2 << 10 },
        new("block-links", ["SqliteBlockCodec.ReadBlock", "SqliteBlockCodec.TrySplit"], () => [Links()], bytes =>
        {
            // The lists as they were before they were compressed and got a checksum: no mutation would have either right.
            ReadOnlySpan<byte> rest = bytes;
            if (!Varint.TryTake(ref rest, out int length) || length > rest.Length) return Reading.No;
            if (SqliteBlockCodec.ReadBlock(5, SqliteBlockCodec.WriteLinks(rest[..length], rest[length..])) is not { } block || !SqliteBlockCodec.TrySplit(block, out _)) return Reading.No;
            try
            {
                var log = new DagLog(new StoredLogData([.. Enumerable.Range(0, 5).Select(i => ContentHash.Of([(byte)i]))], [block]), (_, _) => default);
                return Reading.Taken(null, $"{log.Frontier.Count}");
            }
            catch (InvalidDataException refused)
            {
                return Reading.Refused(refused.Message);
            }
        }) { BytesPerByte = 200 },
        new("part-base", ["StoredPart.Read"], () => [PartBaseBytes()], bytes =>
        {
            var journal = new MemoryJournal();
            var id = PartId.Value;
            journal.PutSetting(StoreKeys.PartBase + id, Bytes(to => { Varint.Write(bytes.Length, to); to.Add(Deflate.Compress(bytes)); }));
            return new StoredPart(journal, id).Read() is { } read ? Reading.Taken(null, $"{read.Base.Ranges.Count}") : Reading.No;
        }) { BytesPerByte = 400, BytesFree = 512 << 10, Pace = 5_000 },
        new("audience", ["Audience.Read"], () => Texts("everyone", $"keys {Alice.KeyId} {Bob.KeyId}", $"holders {Alice.KeyId} write"), bytes =>
            Audience.Read(bytes) is { } audience ? Reading.Taken(audience.Write, audience.GetType().Name) : Reading.No),
    ];

    private static readonly RecordFraming Marked = RecordFraming.FromFile([.. "HHSTORE1"u8, .. new byte[16]])!;

    private static byte[] StoreFile(StoredChange[] changes) => [.. Marked.FileHeader, .. changes.SelectMany(change => change.ToRecord(Marked))];

    private static IEnumerable<StoredChange> StoredChanges()
    {
        var replica = History(Hhs.Model.Types.Text.TextType.Id, 4);
        JournalEntry[] entries = [.. Enumerable.Range(0, replica.Log.Count).Select(i => new JournalEntry(replica.Log.HeaderOf(i), JsonText.Write(replica.PayloadOf(replica.Log.HashOf(i))), TagCode.Encode([new("a", "b")])))];
        return [new StoredChange.Entries([new(replica.Replica.Id, entries)]), new StoredChange.Setting("name", "value"u8.ToArray()), new StoredChange.Setting("name", null),
            new StoredChange.Replaced(new(replica.Replica.Id, new HashSet<ContentHash> { entries[^1].Entry }, entries[^1..], [("a", [1]), ("b", null)])),
            new StoredChange.Dropped(replica.Replica.Id)];
    }

    private static byte[] Links()
    {
        var links = new LinksWriter();
        for (int i = 0; i < 5; i++) links.Add(i == 0 ? [] : [1], TagCode.Encode([new("a", "b")]));
        return [.. Bytes(to => Varint.Write(links.Prev.Length, to)), .. links.Prev.Span, .. links.Tags.Span];
    }

    private static readonly Lazy<ContentHash> PartId = new(() => History(Hhs.Model.Types.Record.RecordType.Id, 6).Replica.Id);

    private static byte[] PartBaseBytes()
    {
        var replica = History(Hhs.Model.Types.Record.RecordType.Id, 6);
        var state = ObjectState.Of(replica.Replica.Object!, replica.Log.FrontierVersion);
        var journal = new MemoryJournal();
        StateItem[] items = [new("a"u8.ToArray(), "1"u8.ToArray()), new("b"u8.ToArray(), "[2]"u8.ToArray())];
        new StoredPart(journal, PartId.Value).ReplaceBase(new(Entry.Make(replica.PayloadOf(replica.Replica.Id), Position.Empty), SignedSnapshot.Make(state.Head, Alice),
            [new SnapshotRange(StateNames.Fields, StateRange.All, items, 0, 2)], DateTimeOffset.UnixEpoch, "all") { Rules = "newest" });
        journal.TryGetSetting(StoreKeys.PartBase + PartId.Value, out var packed);
        var head = packed.Span;
        return Varint.TryTake(ref head, out int length) && Deflate.TryDecompress(packed[^head.Length..], length, out byte[] bytes) ? bytes : throw new InvalidOperationException("not packed");
    }

    private sealed class InputFile(byte[] bytes) : IStoreFile
    {
        public long Length => bytes.Length;

        public void Read(long at, Span<byte> to) => bytes.AsSpan((int)at, to.Length).CopyTo(to);

        // The input is only to be read.
        public void Write(long at, ReadOnlySpan<byte> written)
        {
        }

        public void Truncate(long length)
        {
        }

        public void Dispose()
        {
        }
    }
}
