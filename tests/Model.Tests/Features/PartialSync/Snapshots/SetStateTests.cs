using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.States;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.States;

public sealed class SetStateTests
{
    [Theory, InlineData(true), InlineData(false)]
    public void Elements_are_those_that_are_in_each_under_its_hash(bool forOriginals)
    {
        var replica = MemoryReplica.Of(SetPayloads.Create(new SetOptions { Seed = "s", InitialElements = ["first"] }, forOriginals));
        var at = replica.Log.Frontier;
        replica.Append(SetPayloads.Add("gone"));
        replica.Append(SetPayloads.Delete(CanonicalJson.Hash("gone")));
        replica.Append(SetPayloads.Delete(CanonicalJson.Hash("first")), at);
        replica.Append(SetPayloads.Add("first"), at);   // beside the delete: the add wins
        replica.Append(SetPayloads.Add(Literal.Map.Of(("b", 2), ("a", "\""))));
        Assert.Equal(
            new SortedSet<string>([$"{ContentHash.Of("\"first\""u8)}=\"first\"", $"{ContentHash.Of("""{"a":"\"","b":2}"""u8)}={{\"a\":\"\\\"\",\"b\":2}}"]),
            new SortedSet<string>(replica.Hashed("elements")));
    }

    [Fact]
    public void Nested_objects_have_their_collections_while_they_are_in()
    {
        var replica = MemoryReplica.Of(SetPayloads.Create(new SetOptions { Seed = "s", ContentType = RecordType.Id }, forOriginals: false));
        var obj = replica.Replica.Object!;
        var bread = replica.Append(SetPayloads.Add(RecordPayloads.Create("r", Literal.Map.Of(("name", "bread")))));
        Assert.Equal([$"{bread}={{\"action\":\"create\",\"initial\":{{\"name\":\"bread\"}},\"seed\":\"r\",\"type\":\"hhs-actors/record_v1\"}}"], replica.Hashed("elements"));
        var write = replica.Append(SetPayloads.Update(bread, RecordPayloads.Set(("done", true))));
        Assert.Equal([$"done=[[\"{write}\",\"\",true]]", $"name=[[\"{bread}\",\"\",\"bread\"]]"], replica.Keyed($"{bread}/fields"));

        var before = ObjectState.Of(obj, replica.Log.FrontierVersion);
        Assert.Equal([$"{bread}/fields", "elements"], before.Collections.Order(StringComparer.Ordinal));
        replica.Append(SetPayloads.Delete(bread));
        var after = ObjectState.Of(obj, replica.Log.FrontierVersion, before);
        Assert.Empty(after.Collections);
        Assert.Equal(ObjectState.Of(obj, replica.Log.FrontierVersion).Head, after.Head);
    }

    [Fact]
    public void Only_the_nested_objects_that_somebody_touched_are_looked_at_again()
    {
        var replica = MemoryReplica.Of(SetPayloads.Create(new SetOptions { Seed = "s", ContentType = RecordType.Id }, forOriginals: false));
        ContentHash[] all = [.. Enumerable.Range(0, 50).Select(i => replica.Append(SetPayloads.Add(RecordPayloads.Create($"{i}"))))];
        var before = replica.Log.FrontierVersion;
        replica.Append(SetPayloads.Update(all[7], RecordPayloads.Set(("a", 1))));
        replica.Append(SetPayloads.Delete(all[9]));
        Assert.Equal(
            new SortedSet<string>(["elements", $"{all[7]}/fields", $"{all[9]}/fields"]),
            new SortedSet<string>(replica.Replica.Object!.StateSince(before, replica.Log.FrontierVersion)!.Select(each => each.Name)));
    }

    [Fact]
    public void A_nested_object_whose_capability_object_nobody_has_does_not_keep_the_set_from_having_a_state()
    {
        var replica = MemoryReplica.Of(SetPayloads.Create(new SetOptions { Seed = "s", ContentType = RecordType.Id }, forOriginals: false));
        var missing = ContentHash.Of("nothing"u8);
        var rules = new Model.Types.Authority.AuthorityRules(missing.ToString(), new Dictionary<string, string> { ["set"] = "write" }, [], true);
        var child = replica.Append(SetPayloads.Add(rules.WriteTo(RecordPayloads.Create("r", Literal.Map.Of(("a", 1))))));
        var state = ObjectState.Of(replica.Replica.Object!, replica.Log.FrontierVersion);
        Assert.Equal(new SortedSet<string>(["elements", $"{child}/authority", $"{child}/fields"]), new SortedSet<string>(state.Collections));
        Assert.Equal([$"=[\"{missing}\"]"], replica.Keyed($"{child}/authority"));
    }

    [Fact]
    public void What_a_revoked_author_added_or_deleted_is_void()
    {
        var writer = new RevokedWriter(SetPayloads.Create(new SetOptions { Seed = "s", InitialElements = ["first"] }, forOriginals: false), "add", "delete");
        writer.Write(SetPayloads.Add("mine"));
        writer.Write(SetPayloads.Delete(CanonicalJson.Hash("first")));
        Assert.Equal(["\"mine\""], writer.Replica.Values("elements"));
        writer.Revoke();
        Assert.Equal(["\"first\""], writer.Replica.Values("elements"));
    }

    [Fact]
    public void An_original_set_under_what_can_be_no_capability_object_keeps_the_state_that_it_began_with()
    {
        var rules = new Model.Types.Authority.AuthorityRules("no id", new Dictionary<string, string> { ["add"] = "write" }, [], true);
        var replica = MemoryReplica.Of(SetPayloads.Create(new SetOptions { Seed = "s", InitialElements = ["first"], Authority = rules }));
        Assert.Equal(["elements"], ObjectState.Of(replica.Replica.Object!, replica.Log.FrontierVersion).Collections);
        Assert.Equal(["\"first\""], replica.Values("elements"));
    }
}
