using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Parts;
using Hhs.Model.Tests.Types;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;
using static Hhs.Model.Tests.Types.Capabilities.CapabilityScript;

namespace Hhs.Model.Tests.Parts;

public sealed class PartLogTests
{
    [Fact]
    public void A_partial_copy_of_a_record_keeps_the_conflicts_of_its_snapshot_and_can_resolve_them()
    {
        var whole = MemoryReplica.Of(RecordPayloads.Create("r", Literal.Map.Of(("kept", "from the beginning"), ("both", "old"))));
        var start = whole.Log.Frontier;
        whole.Append(RecordPayloads.Set(("both", "one"), ("other", 1)), start);
        whole.Append(RecordPayloads.Set(("both", "two"), ("third", 3)), start);
        var part = Part(whole, StateNames.Fields, out var payloads);

        var (expected, found) = ((ReplicatedRecord)whole.Replica.Object!, (ReplicatedRecord)part.Object!);
        Same(expected, found);
        Assert.Equal(2, found.View(part.Log.FrontierVersion).Candidates("both").Count);
        Both(whole, part, payloads, RecordPayloads.Set(("both", "settled")));
        Same(expected, found);
        Assert.Single(found.View(part.Log.FrontierVersion).Candidates("both"));

        static void Same(ReplicatedRecord expected, ReplicatedRecord found)
        {
            RecordView one = expected.View(expected.Scope.Log.FrontierVersion), other = found.View(found.Scope.Log.FrontierVersion);
            Assert.Equal(one.Fields(), other.Fields());
            foreach (string field in one.Fields()) Assert.Equal(one.Candidates(field).Select(c => (c.Entry, c.Value)), other.Candidates(field).Select(c => (c.Entry, c.Value)));
        }
    }

    [Fact]
    public void A_partial_copy_of_a_map_opens_if_a_transaction_without_an_echo_has_a_conflict()
    {
        var whole = MemoryReplica.Of(RecordPayloads.Create("r"));
        whole.Append(RecordPayloads.Set(("a/", 1), ("b/", 2)));
        var start = whole.Log.Frontier;
        whole.Append(ItemTransaction.Operation([("c/", 3)], ["a"]), start);
        whole.Append(RecordPayloads.Set(("a/", 4)), start);
        var part = Part(whole, StateNames.Fields, out _);

        RecordView expected = ((ReplicatedRecord)whole.Replica.Object!).View(whole.Log.FrontierVersion);
        RecordView found = ((ReplicatedRecord)part.Object!).View(part.Log.FrontierVersion);
        Assert.Equal(expected.Fields(), found.Fields());
        Assert.Equal(expected.Candidates("a/"), found.Candidates("a/"));
    }

    [Fact]
    public void A_partial_copy_of_a_TypeScript_set_checks_writes_against_the_permissions_in_its_snapshot()
    {
        var caps = new CapabilityScript(CapabilityType.Original, RuleSet.Newest, "s", Alice, Bob);
        caps.Write(Creator, caps.Grant(Alice, "admin"));
        caps.Write(Creator, caps.Grant(Bob, "write"));
        var rules = new AuthorityRules(caps.Object.Id.ToString(), new Dictionary<string, string> { ["add"] = "write" }, ["admin"], true);
        var foreign = ForeignObjects.Of(caps.Replica);
        var whole = MemoryReplica.Of(SetPayloads.Create(new SetOptions { Seed = "s", Authority = rules }), TypeRegistry.BuiltIn.WithAssumedRules(RuleSet.Newest), foreign);
        whole.Append(Signed(CapabilityPayloads.RefAdvance(caps.Object.Id, caps.Replica.Log.Frontier), Alice));
        whole.Append(Signed(SetPayloads.Add("bread"), Bob));

        var now = whole.Log.FrontierVersion;
        string[] names = [StateNames.Elements, StateNames.Authority];
        var part = new PartCopy(whole, now, [.. names.Select(name => PartCopy.Take(whole.Replica.Object!, now, name, isKeyed: true, StateRange.All))], foreign);
        var next = Entry.Make(Signed(SetPayloads.Add("milk"), Bob), whole.Log.Frontier);
        Assert.IsType<Judgement.Admitted>(part.Admit(next));
        Assert.Equal(2, ReplicatedSet.In(part.Object)!.View(part.Now).Elements().Count());

        Literal.Map Signed(Literal.Map payload, SecretKey author) => whole.Replica.Object!.SignAgainAt(payload, whole.Log.FrontierVersion, author);
    }

    [Fact]
    public void A_partial_copy_defers_an_entry_that_is_concurrent_with_the_snapshot_it_started_from()
    {
        var whole = MemoryReplica.Of(LogPayloads.Create("l"));
        var start = whole.Log.Frontier;
        whole.Append(LogPayloads.Append("seen"), start);
        var part = Part(whole, StateNames.Records, out _);
        Assert.IsType<Judgement.Waiting>(part.Admit(Entry.Make(LogPayloads.Append("beside"), start)));
    }

    [Fact]
    public void Asking_a_partial_copy_about_an_element_outside_its_range_throws_NotHeldException()
    {
        var whole = MemoryReplica.Of(SetPayloads.Create(new SetOptions { Seed = "s", InitialElements = ["a", "b", "c"] }, forOriginals: false));
        var state = ObjectState.Of(whole.Replica.Object!, whole.Log.FrontierVersion);
        byte[] key = CanonicalJson.Hash("b").ToBytes();
        var held = new PartialCopyExtent([new(StateNames.Elements, new StateRange.Keys(key, key), [new(key, CanonicalJson.Write("b"))], 1, 3)], "element b");
        var part = Open(whole, state.Head, held, out _);
        var view = ReplicatedSet.In(part.Object)!.View(part.Log.FrontierVersion);
        Assert.True(view.Has("b"));
        Assert.Throws<NotHeldException>(() => view.Has("a"));
        Assert.Throws<NotHeldException>(() => view.Has("never added"));
    }

    [Theory]
    [InlineData("d3c0937")]
    [InlineData("v0.1.0")]
    public void A_partial_copy_of_a_set_keeps_the_element_hashes_of_either_TypeScript_version(string version)
    {
        var rules = RuleSet.Find(version)!;
        var whole = MemoryReplica.Of(SetPayloads.Create(new SetOptions { Seed = "s" }, forOriginals: true), TypeRegistry.BuiltIn.WithAssumedRules(rules));
        Assert.IsType<Judgement.Admitted>(whole.Admit(Entry.Make(SetPayloads.Add("bell \u0007"), whole.Log.Frontier, rules.Spelling)));
        var part = Part(whole, StateNames.Elements, out _);
        Assert.True(((ReplicatedSet)part.Object!).View(part.Log.FrontierVersion).Has("bell \u0007"));
        Assert.Equal(ReplicatedSet.In(whole.Replica.Object!)!.View(whole.Log.FrontierVersion).ElementHashes(), ((ReplicatedSet)part.Object!).View(part.Log.FrontierVersion).ElementHashes());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_snapshot_with_an_element_under_a_wrong_hash_is_refused(bool isSet)
    {
        var whole = MemoryReplica.Of(isSet ? SetPayloads.Create(new SetOptions { Seed = "s" }, forOriginals: false) : GrowSetPayloads.Create("s"));
        var state = ObjectState.Of(whole.Replica.Object!, whole.Log.FrontierVersion);
        var held = new PartialCopyExtent([new(StateNames.Elements, StateRange.All, [new(CanonicalJson.Hash("a").ToBytes(), CanonicalJson.Write("b"))], 0, 1)], "all");
        Assert.Throws<InvalidDataException>(() => Open(whole, state.Head, held, out _));
    }

    [Fact]
    public void A_partial_copy_opens_with_overlapping_ranges_whose_fields_one_entry_wrote()
    {
        var whole = MemoryReplica.Of(RecordPayloads.Create("r"));
        whole.Append(RecordPayloads.Set(("a", 1), ("b", 2), ("c", 3)), whole.Log.Frontier);
        var state = ObjectState.Of(whole.Replica.Object!, whole.Log.FrontierVersion);
        StateItem[] items = [.. whole.Replica.Object!.StateAt(whole.Log.FrontierVersion).Single(each => each.Name == StateNames.Fields).Items().OrderBy(item => item.Key.Span[0])];
        var held = new PartialCopyExtent([Range(2, 2), Range(0, 1), Range(1, 1)], "field c, fields a..b, field b");
        var part = Open(whole, state.Head, held, out _);
        Assert.Equal(["a", "b", "c"], ((ReplicatedRecord)part.Object!).View(part.Log.FrontierVersion).Fields());

        SnapshotRange Range(int from, int upTo) => new(StateNames.Fields, new StateRange.Keys(items[from].Key, items[upTo].Key), items[from..(upTo + 1)], from, items.Length);
    }

    private static Replica Part(MemoryReplica whole, string collection, out Dictionary<ContentHash, Literal.Map> payloads)
    {
        var obj = whole.Replica.Object!;
        var state = ObjectState.Of(obj, whole.Log.FrontierVersion);
        StateItem[] items = [.. obj.StateAt(whole.Log.FrontierVersion).Single(each => each.Name == collection).Items().OrderBy(item => Convert.ToHexString(item.Key.Span), StringComparer.Ordinal)];
        return Open(whole, state.Head, new([new(collection, StateRange.All, items, 0, items.Length)], "all"), out payloads);
    }

    private static Replica Open(MemoryReplica whole, StateHead head, PartialCopyExtent held, out Dictionary<ContentHash, Literal.Map> payloads)
    {
        var source = new Payloads();
        payloads = source.Held;
        return Replica.OpenPartialCopy(Entry.Make(whole.PayloadOf(whole.Replica.Id), Position.Empty), head.Tips, held, source,
            (name, payload) => source.Held[name] = payload, TypeRegistry.BuiltIn, foreign: null, nonces: null, whole.Replica.StoredRuleSetName);
    }

    private static void Both(MemoryReplica whole, Replica part, Dictionary<ContentHash, Literal.Map> payloads, Literal.Map operation)
    {
        Assert.Equal(whole.Log.Frontier, part.Log.Frontier);
        var entry = Entry.Make(operation, whole.Log.Frontier);
        Assert.IsType<Judgement.Admitted>(whole.Admit(entry));
        Assert.IsType<Judgement.Admitted>(part.Admit(entry));
        payloads[entry.Hash] = operation;
    }

    private sealed class Payloads : IPayloadSource
    {
        public Dictionary<ContentHash, Literal.Map> Held { get; } = [];

        public Literal.Map PayloadOf(ContentHash entry) => Held[entry];
    }
}
