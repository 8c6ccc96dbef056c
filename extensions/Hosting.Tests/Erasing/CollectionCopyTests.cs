using System.Text;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Text;
using Hhs.Replicas;
using static Hhs.Hosting.Tests.Login.GatedLog;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A copy has the present items and nothing else. Each test puts the word "erased" into the history.</summary>
public sealed class CollectionCopyTests : IDisposable
{
    private readonly MemoryJournal _journal = new();

    public void Dispose() => _journal.Dispose();

    [Fact]
    public void A_copy_of_a_map_omits_old_values_removed_items_and_other_fields_and_keeps_counter_totals()
    {
        var map = Create(RecordPayloads.Create("old"));
        Write(map, new RecordMessages.Set(("a/", Literal.Map.Of(("", 0), ("name", "erased"), ("stock", 10)))));
        Write(map, Put("a", ("name", "kept")), Put("erased", ("n", 1)), Put("erased", ("n", 2)));
        Write(map, new MapMessages.Remove("erased"), new RecordMessages.Set(("other", "erased"), ("plain/", 7), ("plain/left", "erased")));
        var add = new ObjectMessages.At(map.Replica.Log.Frontier, new MapMessages.Put([new StoredItem("a", true, Literal.Map.Empty).Adding("stock", 3)]));
        Write(map, add);
        Write(map, add);
        Assert.Equal(["""a={"name":"kept","stock":16}""", "plain=7"], ItemsOf(Copy(map, RecordPayloads.Create("new")), new MapMessages.Get()));
    }

    [Fact]
    public void Items_at_the_limits_and_items_that_only_a_changed_client_can_write_are_copied_as_they_are()
    {
        var map = Create(RecordPayloads.Create("old"));
        var deep = Enumerable.Range(0, Limits.JsonDepthMax - 2).Aggregate((Literal)1, (inner, _) => new Literal.Array(inner));
        string huge = new('x', 65_530);
        Write(map, new RecordMessages.Set(("odd/", Literal.Map.Of(("a/b", new string('y', 2_000)), (new('n', 200), 3)))));
        Write(map, [Put("odd", ("deep", deep)), .. Enumerable.Range(0, 20).Select(i => Put("odd", ($"huge{i}", huge)))]);
        Write(map, Put("twice", ("name", "first")), new RecordMessages.Set(("twice/Name", "last")));
        Write(map, [.. Enumerable.Range(0, 100).Select(i => Put("wide", ($"p{i}", new string('z', 500))))]);
        Assert.Equal(ItemsOf(map, new MapMessages.Get()), ItemsOf(Copy(map, RecordPayloads.Create("new")), new MapMessages.Get()));
    }

    [Fact]
    public void A_copy_of_a_list_keeps_its_order()
    {
        var list = Create(RecordPayloads.Create("old"));
        string[] keys = ["erased", .. Enumerable.Range(0, 600).Select(i => $"{i}")];
        Write(list, [new ListMessages.Begin(), new ListMessages.Insert(0, keys), .. keys.Select(key => Put(key, ("n", key))), Put("unplaced", ("n", 0))]);
        Write(list, new ListMessages.Move("599", 1), new MapMessages.Remove("erased"));
        Assert.Equal(ItemsOf(list, new ListMessages.Get()), ItemsOf(Copy(list, RecordPayloads.Create("new")), new ListMessages.Get()));
    }

    [Theory]
    [InlineData(0), InlineData(30_000)]
    public void A_copy_of_a_text_omits_deleted_characters(int repeats)
    {
        var text = Create(TextPayloads.Create("old"));
        string kept = string.Concat(Enumerable.Repeat("a🙂", repeats));
        Write(text, [.. TextPayloads.SplitIntoInserts("erased" + kept).Reverse().Select(part => new TextMessages.Insert(0, part))]);
        Write(text, new ObjectMessages.Operation(Ask<IReadOnlyList<Literal.Map>>(text, new TextMessages.PlanDelete(0, 6))[0]));
        Assert.Equal(kept, Ask<string>(Copy(text, TextPayloads.Create("new")), new TextMessages.GetText()));
    }

    [Fact]
    public void A_copy_of_a_log_keeps_equal_records_and_reports_the_last_accepted_entries_of_each_writer()
    {
        using var log = new GatedLog();
        log.Restart(checks: _ => null);
        Entry[] ofAnn = log.Chain(Ann, "same", "same"), branch = log.Chain(Ann, "branch"), ofBob = log.Chain(Bob, "in time", "erased");
        log.Offer(Ann, [.. ofAnn, .. branch, ofBob[0]]);
        log.ChangeRights(new CapabilityMessages.Revoke(Bob.KeyId, WriterMessages.Permission));
        log.Offer(Bob, ofBob[1]);
        log.Store();

        var source = log.Machine.Local;
        var copy = CollectionCopy.Of(log.Journal, source.Replica.Id, source.Replica.Log.Frontier, LogPayloads.Create("new"), Server);
        var records = Ask<IReadOnlyList<LogRecord>>(source, new LogMessages.GetRecords(0, 10));
        Assert.Equal(4, records.Count);
        Assert.Equal(records.Select(record => record.Value), Assert.Single(copy.Batches).Select(entry => ((Literal.Map)entry.Payload)["value"]));
        Assert.Equal(Position.Of(ofAnn[1].Hash, branch[0].Hash), copy.LastEntries[Ann.KeyId]);
        Assert.Equal(Position.Of(ofBob[0].Hash), copy.LastEntries[Bob.KeyId]);
    }

    [Fact]
    public void Copying_is_refused_if_entries_are_missing_from_the_store_or_the_object_was_dropped()
    {
        var map = Create(RecordPayloads.Create("old"));
        Write(map, Put("erased", ("n", 1)));
        map.Write([new MapMessages.Remove("erased")], Ann);
        Assert.Contains("lost entries", Assert.Throws<HhsException>(() => Copy(map, RecordPayloads.Create("new"))).Message);
        _journal.Drop(map.Replica.Id);
        Assert.Equal(FrozenObjects.Refusal, Assert.Throws<HhsException>(() => Copy(map, RecordPayloads.Create("new"))).Why);
    }

    // Copies twice, as two instances of a server may.
    private LocalObject Copy(LocalObject source, Literal.Map create)
    {
        var target = Create(create);
        for (int instance = 0; instance < 2; instance++)
        {
            var copy = CollectionCopy.Of(_journal, source.Replica.Id, source.Replica.Log.Frontier, create, Server);
            foreach (var batch in copy.Batches) target.Import(batch);
            Assert.Equal(copy.Heads, target.Replica.Log.Frontier);
        }
        Assert.DoesNotContain(target.Unstored, entry => entry.Payload.Span.IndexOf("erased"u8) >= 0);
        return target;
    }

    private LocalObject Create(Literal.Map payload)
    {
        var create = TypeRegistry.BuiltIn.CreateEntry(payload, null);
        var payloads = new PayloadStore(create.Hash, _journal, 1 << 20);
        var local = new LocalObject(ReplicaStorage.Load(create.Hash, _journal, payloads, TypeRegistry.BuiltIn, null, SystemRandom.Instance), payloads);
        local.Judge([create]);
        return local;
    }

    private void Write(LocalObject local, params IObjectCommand[] commands)
    {
        Assert.Null(local.Write(commands, Ann).Refused);
        var batch = local.TakeUnstored();
        _journal.Append([new(local.Replica.Id, batch)]);
        local.MarkStored(batch);
    }

    private static MapMessages.Put Put(string key, params (string, Literal)[] properties) => new([new(key, true, Literal.Map.Of(properties))]);

    private static T Ask<T>(LocalObject local, IObjectQuery query) => (T)query.Answer(local.Replica.Object!, local.Replica.Log.FrontierVersion);

    private static string[] ItemsOf(LocalObject local, IObjectQuery query) =>
        [.. Ask<IReadOnlyList<StoredItem>>(local, query).Select(item => $"{item.Key}={Encoding.UTF8.GetString(item.ToText())}")];
}
