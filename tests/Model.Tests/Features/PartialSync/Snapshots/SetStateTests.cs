using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Record;
using Hhs.Model.Types.Set;

namespace Hhs.Model.Tests.States;

public sealed class SetStateTests
{
    [Theory, InlineData(true), InlineData(false)]
    public void A_set_snapshot_lists_the_current_elements_by_hash(bool forOriginals)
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
    public void A_set_snapshot_includes_the_data_of_a_nested_object_until_that_object_is_deleted()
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
    public void Updating_a_set_snapshot_revisits_only_the_nested_objects_that_changed()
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
    public void A_set_has_a_snapshot_even_if_the_permissions_object_of_a_nested_object_is_missing()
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
    public void A_set_snapshot_ignores_the_adds_and_deletes_of_a_revoked_author()
    {
        var writer = new RevokedWriter(SetPayloads.Create(new SetOptions { Seed = "s", InitialElements = ["first"] }, forOriginals: false), "add", "delete");
        writer.Write(SetPayloads.Add("mine"));
        writer.Write(SetPayloads.Delete(CanonicalJson.Hash("first")));
        Assert.Equal(["\"mine\""], writer.Replica.Values("elements"));
        writer.Revoke();
        Assert.Equal(["\"first\""], writer.Replica.Values("elements"));
    }

    [Fact]
    public void A_TypeScript_set_with_an_invalid_permissions_id_has_a_snapshot_of_its_initial_elements()
    {
        var rules = new Model.Types.Authority.AuthorityRules("no id", new Dictionary<string, string> { ["add"] = "write" }, [], true);
        var replica = MemoryReplica.Of(SetPayloads.Create(new SetOptions { Seed = "s", InitialElements = ["first"], Authority = rules }));
        Assert.Equal(["elements"], ObjectState.Of(replica.Replica.Object!, replica.Log.FrontierVersion).Collections);
        Assert.Equal(["\"first\""], replica.Values("elements"));
    }
}
