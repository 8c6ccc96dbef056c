using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Tests.Types;
using Hhs.Model.Tests.Types.Space;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.GrowSet;
using Hhs.Model.Types.Log;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Register;
using Hhs.Model.Types.Sequence;
using Hhs.Model.Types.Set;
using Hhs.Model.Types.Space;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Tests.States;

public sealed class SpaceStateTests
{
    private static readonly SecretKey Ann = SpaceReplica.Key(1), Bob = SpaceReplica.Key(2), Cyd = SpaceReplica.Key(3);

    private static ContentHash Add(SpaceReplica to, string name, Literal.Map create) => to.Write(Ann, SpacePayloads.Member(name, create));

    private static ContentHash Do(SpaceReplica to, SecretKey who, ContentHash member, Literal.Map operation) => to.Write(who, SpacePayloads.Op(member.ToString(), operation));

    private static ContentHash Together(SpaceReplica to, SecretKey who, params (ContentHash Member, Literal.Map Operation)[] operations) =>
        to.Write(who, SpacePayloads.Transact([], [.. operations.Select(one => (one.Member.ToString(), one.Operation))], isReviewed: false));

    // docs/protocol/spaces.md#verdicts.
    private static ContentHash NameOf(ContentHash transaction, int operation) => ContentHash.Of(System.Text.Encoding.UTF8.GetBytes($"{{\"entry\":\"{transaction}\",\"op\":{operation}}}"));

    [Fact]
    public void A_snapshot_of_a_transaction_space_lists_its_objects_in_the_agreed_order_with_their_creation_payloads()
    {
        var space = SpaceReplica.Create(Ann);
        var stock = space.AddCounter(Ann, "stock", 5);
        var seat = space.AddRegister(Bob, "seat");
        Assert.Equal(
            [$"[\"{stock}\",\"stock\",{{\"action\":\"create\",\"initial\":\"5\",\"seed\":\"stock\",\"type\":\"hhs-actors/counter_v1\"}}]",
             $"[\"{seat}\",\"seat\",{{\"action\":\"create\",\"seed\":\"seat\",\"type\":\"hhs-actors/register_v1\"}}]"],
            space.Memory.Values("members"));
        Assert.Equal(["=\"5\""], space.Memory.Keyed($"{stock}/sums"));
        Assert.Empty(space.Memory.Keyed($"{seat}/value"));
    }

    [Fact]
    public void Each_object_in_the_snapshot_of_a_transaction_space_has_the_item_collections_of_its_data_type()
    {
        var space = SpaceReplica.Create(Ann);
        ContentHash stock = space.AddCounter(Ann, "stock", 5), seat = space.AddRegister(Ann, "seat"), log = Add(space, "log", LogPayloads.Create("l"));
        ContentHash fields = Add(space, "fields", RecordPayloads.Create("r", Literal.Map.Of(("a", 1), ("b", 2))));
        ContentHash set = Add(space, "set", SetPayloads.Create(new SetOptions { Seed = "s", InitialElements = ["x"] })), ever = Add(space, "ever", GrowSetPayloads.Create("g", ["x"]));
        ContentHash list = Add(space, "list", SequencePayloads.Create("q")), text = Add(space, "text", TextPayloads.Create("t"));

        var plain = Do(space, Bob, log, LogPayloads.Append("one"));
        var typed = Do(space, Bob, text, SequencePayloads.Insert(new(null, TreeSide.Right), "text", "hello"));
        Do(space, Bob, fields, RecordPayloads.Remove("b"));
        var all = Together(space, Cyd,
            (stock, CounterPayloads.Add(-2)), (seat, RegisterPayloads.Set("cyd")), (log, LogPayloads.Append("two")), (fields, RecordPayloads.Set(("c", true))),
            (set, SetPayloads.Add("y")), (ever, GrowSetPayloads.Add("y")), (list, SequencePayloads.Insert(new(null, TreeSide.Right), "items", new Literal.Array("i"))));

        string x = $"{CanonicalJson.Hash("x")}=\"x\"", y = $"{CanonicalJson.Hash("y")}=\"y\"";
        string[] both = CanonicalJson.Hash("x").ToBytes().AsSpan().SequenceCompareTo(CanonicalJson.Hash("y").ToBytes()) < 0 ? [x, y] : [y, x];
        Assert.Equal(["=\"3\"", $"{Cyd.KeyId}=\"-2\""], space.Memory.Keyed($"{stock}/sums"));
        Assert.Equal([$"=[[\"{NameOf(all, 1)}\",\"{Cyd.KeyId}\",\"cyd\"]]"], space.Memory.Keyed($"{seat}/value"));
        Assert.Equal([$"a=[[\"{fields}\",\"{Ann.KeyId}\",1]]", $"c=[[\"{NameOf(all, 3)}\",\"{Cyd.KeyId}\",true]]"], space.Memory.Keyed($"{fields}/fields"));
        Assert.Equal(both, space.Memory.Hashed($"{set}/elements"));
        Assert.Equal(both, space.Memory.Hashed($"{ever}/elements"));
        Assert.Equal([$"[\"{NameOf(all, 6)}\",0,\"i\"]"], space.Memory.Values($"{list}/items"));
        Assert.Equal([$"[\"{typed}\",0,\"hello\"]"], space.Memory.Values($"{text}/runs"));
        Assert.Equal(
            [$"\0\0\0\0\0\0\0\u0001{plain}=[\"{Bob.KeyId}\",\"one\"]", $"\0\0\0\0\0\0\0\u0002{NameOf(all, 2)}=[\"{Cyd.KeyId}\",\"two\"]"],
            space.Memory.Keyed($"{log}/records"));
        Assert.All(space.Space.StateAt(space.Log.FrontierVersion).Where(each => each.Find is not null), each => Assert.Null(each.Find!("no such key"u8.ToArray())));
    }

    [Fact]
    public void A_snapshot_lists_a_rolled_back_transaction_as_open_until_the_transaction_is_resolved()
    {
        var home = SpaceReplica.Create(Ann);
        var seat = home.AddRegister(Ann, "seat");
        var other = home.Copy();
        Literal.Map Buy(string who) => SpacePayloads.Transact([SpacePayloads.Condition(seat.ToString(), "absent", true)],
            [(seat.ToString(), RegisterPayloads.Set(who))], isReviewed: true);
        ContentHash bobs = home.Write(Bob, Buy("bob")), cyds = other.Write(Cyd, Buy("cyd"));
        var before = ObjectState.Of(home.Space, home.Log.FrontierVersion);
        Assert.Equal([$"=[[\"{NameOf(bobs, 0)}\",\"{Bob.KeyId}\",\"bob\"]]"], home.Memory.Keyed($"{seat}/value"));

        home.Receive(other);
        var (winner, loser, who, name) = home.FateOf(bobs) == Fate.Live ? (bobs, cyds, Bob, "bob") : (cyds, bobs, Cyd, "cyd");
        Assert.Equal([$"\"{loser}\""], home.Memory.Values("open"));
        Assert.Equal([$"=[[\"{NameOf(winner, 0)}\",\"{who.KeyId}\",\"{name}\"]]"], home.Memory.Keyed($"{seat}/value"));
        Assert.Equal(ObjectState.Of(home.Space, home.Log.FrontierVersion).Head, ObjectState.Of(home.Space, home.Log.FrontierVersion, before).Head);

        home.Write(Ann, SpacePayloads.Resolve(loser, isRetried: false));
        Assert.Empty(home.Memory.Values("open"));
    }

    [Fact]
    public void A_snapshot_of_a_transaction_space_includes_the_permissions_and_omits_the_write_of_a_revoked_author()
    {
        var home = SpaceReplica.Create(new SpaceOptions
        {
            Seed = "s", Creators = [Ann.PublicKey], Capabilities = new Dictionary<string, IReadOnlyList<string>> { ["write"] = [] }, Requires = new Dictionary<string, string> { ["op"] = "write" },
        });
        var stock = home.AddCounter(Ann, "stock", 5);
        var id = home.Memory.Replica.Id;
        home.Write(Ann, SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.AddIdentity(Bob.PublicKey)));
        home.Write(Ann, SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.Grant(Bob.KeyId.ToString(), "write", [id])));
        var other = home.Copy();
        Do(home, Bob, stock, CounterPayloads.Add(1));
        Assert.Equal([$"{Bob.KeyId}=\"{Bob.PublicKey.ToBase64()}\""], home.Memory.Keyed("capabilities/identities"));
        Assert.Equal([$"write=[[\"{id}\"],[]]"], home.Memory.Keyed("capabilities/capabilities"));
        Assert.Equal([$"write\0{Bob.KeyId}=true"], home.Memory.Keyed("capabilities/holders"));
        Assert.Equal(["=\"6\"", $"{Bob.KeyId}=\"1\""], home.Memory.Keyed($"{stock}/sums"));

        other.Write(Ann, SpacePayloads.Op(SpacePayloads.Capabilities, CapabilityPayloads.Revoke(Bob.KeyId.ToString(), "write", [id])));
        home.Receive(other);
        Assert.Empty(home.Memory.Keyed("capabilities/holders"));
        Assert.Equal(["=\"5\""], home.Memory.Keyed($"{stock}/sums"));
    }

    // Names come as the keys of a map, in which half a character can travel. All of these have one spelling in UTF-8.
    [Fact]
    public void A_snapshot_omits_field_and_permission_names_with_unpaired_surrogates()
    {
        var space = SpaceReplica.Create(Ann);
        var fields = Add(space, "fields", RecordPayloads.Create("r"));
        var before = ObjectState.Of(space.Space, space.Log.FrontierVersion);
        Do(space, Bob, fields, RecordPayloads.Set(("a", 1), ("\ud800", 2), ("\ud801", 3)));
        Assert.Equal("a", Assert.Single(space.Memory.Keyed($"{fields}/fields"))[..1]);
        Assert.Equal(ObjectState.Of(space.Space, space.Log.FrontierVersion).Head, ObjectState.Of(space.Space, space.Log.FrontierVersion, before).Head);

        var caps = MemoryReplica.Of(CapabilityPayloads.Create(CapabilityType.Ours, "s", [Ann.PublicKey], new Dictionary<string, string[]> { ["\ud800"] = [], ["\ufffd"] = [], ["a"] = [] }));
        Assert.Equal(["a", "\ufffd"], caps.Keyed("capabilities").Select(item => item[..1]));
    }

    [Fact]
    public void Updating_the_snapshot_of_a_transaction_space_reuses_the_Merkle_trees_of_unchanged_objects_and_most_of_a_changed_tree()
    {
        var space = SpaceReplica.Create(Ann);
        ContentHash quiet = Add(space, "quiet", GrowSetPayloads.Create("q")), busy = Add(space, "busy", GrowSetPayloads.Create("b")), text = Add(space, "text", TextPayloads.Create("t"));
        Literal[] many = [.. Enumerable.Range(0, 1000).Select(number => (Literal)number)];
        foreach (var member in (ContentHash[])[quiet, busy]) Do(space, Bob, member, GrowSetPayloads.Add(many));
        Do(space, Bob, text, SequencePayloads.Insert(new(null, TreeSide.Right), "text", "hello"));
        var before = ObjectState.Of(space.Space, space.Log.FrontierVersion);
        Do(space, Bob, busy, GrowSetPayloads.Add("one more"));
        var after = ObjectState.Of(space.Space, space.Log.FrontierVersion, before);

        foreach (string same in (string[])["members", $"{quiet}/elements", $"{text}/runs"]) Assert.Same(Tree(before, same), Tree(after, same));
        var (old, now) = (Tree(before, $"{busy}/elements"), Tree(after, $"{busy}/elements"));
        Assert.Equal(1001, now.Size);
        Assert.InRange(now.Leaves.Except(old.Leaves, ReferenceEqualityComparer.Instance).Count(), 1, 2);

        static StateTree Tree(ObjectState state, string name)
        {
            Assert.True(state.TryGet(name, out var tree), name);
            return tree;
        }
    }
}
