using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Log;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>The snapshot of a decrypted log. The generator in Fuzz.Tests compares it with a replay for all types.</summary>
public sealed class ContentsSnapshotTests
{
    private readonly ForgedLog _log = new(LogPayloads.Create("notes"));

    [Fact]
    public void Restoring_and_reading_all_records_decrypts_only_the_first_entry()
    {
        WriteBehindUnreadableEntry(30);
        var replayed = _log.Read();
        var expected = StateOf(replayed);
        byte[] snapshot = replayed.Save()!;
        int before = _log.Outer.Decryptions;

        var restored = Restore(snapshot)!;
        restored.CatchUp();

        Assert.Equal(expected, StateOf(restored));
        Assert.Equal((31, 1), (restored.Log.Count, restored.Waiting));
        Assert.Equal(1, _log.Outer.Decryptions - before);
    }

    [Fact]
    public void A_snapshot_is_discarded_if_the_device_has_lost_one_of_its_keys()
    {
        WriteBehindUnreadableEntry(1);
        var contents = new DecryptedContents(_log.Outer, new(_log.Outer, ForgedLog.Owners));

        Assert.Null(Restore(contents.Save()!));
    }

    [Theory, InlineData(true, 1, 2, 3), InlineData(false, 1, 2), InlineData(false, 2, 1, 3)]
    public void A_snapshot_fits_only_a_log_with_its_entries_in_the_same_order(bool fits, params int[] order)
    {
        _log.Write(LogPayloads.Append("x"), [0]);
        var copy = MemoryReplica.Of(_log.Outer.Scope.PayloadOf(0));
        foreach (int entry in order) copy.Admit(Entry.Make(_log.Outer.Scope.PayloadOf(entry), _log.Log.HeaderOf(entry).PrevEntryHashes));

        Assert.Equal(fits, Restore(_log.Read().Save()!, (PrivateObject)copy.Replica.Object!) is not null);
    }

    [Fact]
    public void A_snapshot_is_discarded_if_the_app_has_registered_other_types()
    {
        var fewerTypes = new MemoryReplica(_log.Outer.Id, new TypeRegistry(new PrivateType(), new LogType()));
        fewerTypes.Admit(Entry.Make(_log.Outer.Scope.PayloadOf(0), Position.Empty));
        var obj = (PrivateObject)fewerTypes.Replica.Object!;
        byte[] snapshot = new DecryptedContents(obj, new(obj, ForgedLog.Owners[0])).Save()!;

        Assert.NotNull(Restore(snapshot, obj));
        Assert.Null(Restore(snapshot));
    }

    [Fact]
    public void A_truncated_or_extended_snapshot_is_discarded()
    {
        byte[] snapshot = _log.Read().Save()!;

        for (int length = 0; length < snapshot.Length; length += 37) Assert.Null(Restore(snapshot[..length]));
        Assert.Null(Restore([.. snapshot, 0]));
    }

    [Fact]
    public void A_restored_log_has_the_tags_that_a_store_cannot_encode()
    {
        Tag[] tags = [new("field", "\ud800"), new("field", new string('x', 70_000)), new("field", ""), new("\udc00", _log.Outer.Id)];
        DagLog log = new(), restored = new();
        log.AppendOnLinks(_log.Outer.Id, [], tags);
        var writer = new SnapshotWriter();
        log.Save(writer);

        restored.Restore(new(writer.ToArray()), [_log.Outer.Id]);

        Assert.Equal(tags, restored.TagsOf(0));
        Assert.All(tags, tag => Assert.Equal([0], restored.EntriesWith(tag)));
    }

    [Fact]
    public void A_full_cache_of_operations_keeps_the_newest_and_decrypts_the_others()
    {
        const int Count = 5000;
        OperationCache cache = new(new(), new EmptyOperations()), restored = new(new(), new EmptyOperations());
        for (int entry = 0; entry < Count; entry++) cache.Add(entry, OperationOf(entry));
        var writer = new SnapshotWriter();
        cache.Save(writer);
        restored.Restore(new(writer.ToArray()));

        int[] kept = [.. Enumerable.Range(0, Count).SkipWhile(entry => restored.ScanTextOf(default, entry).Span.SequenceEqual("{}"u8))];
        Assert.InRange(kept.Length * 4000, OperationCache.CapacityBytes / 2, OperationCache.CapacityBytes);
        Assert.All(kept, entry => Assert.True(restored.ScanTextOf(default, entry).Span.SequenceEqual(JsonText.Write(OperationOf(entry)))));

        static Literal.Map OperationOf(int entry) => LogPayloads.Append($"{entry,4000}");
    }

    private void WriteBehindUnreadableEntry(int count)
    {
        _log.Write(LogPayloads.Append("hidden"), [0], keyOfOwner: 2);
        for (int i = 0, last = 0; i < count; i++) last = _log.Write(LogPayloads.Append(i), [_log.Log.Count - 1], on: [last]);
    }

    private DecryptedContents? Restore(byte[] snapshot) => Restore(snapshot, _log.Outer);

    private static DecryptedContents? Restore(byte[] snapshot, PrivateObject obj) => DecryptedContents.Restore(obj, new(obj, ForgedLog.Owners[0]), snapshot);

    private static ContentHash StateOf(DecryptedContents contents) => ObjectState.Of(contents.Object!, contents.Log.FrontierVersion).Head.Root;

    private sealed class EmptyOperations : IScannablePayloadSource
    {
        public Literal.Map PayloadOf(ContentHash entry) => Literal.Map.Empty;

        public ReadOnlyMemory<byte> ScanTextOf(ContentHash entry, int number) => JsonText.Write(Literal.Map.Empty);
    }
}
