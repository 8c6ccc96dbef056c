using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Tests.Patches;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Replicas;
using Device = Hhs.Actors.Tests.Patches.Device;

namespace Hhs.Actors.Tests.Private;

/// <summary>No entry of a copy has a value that was overwritten or removed in its source.</summary>
public sealed class CopiedSecretTests
{
    private readonly Device _map = Device.Of(RecordPayloads.Create("people"));

    [Theory]
    [InlineData("list")]
    [InlineData("record")]
    [InlineData("register")]
    [InlineData("set")]
    [InlineData("text")]
    public void No_entry_of_a_copied_object_contains_an_overwritten_or_removed_value(string type)
    {
        var source = Device.Of(TypeRegistry.BuiltIn.Descriptions.Single(one => one.Name == type).Create(new(type)));
        ObjectMessages.Do[] operations = type switch
        {
            "list" => [new("insert", 0, Secret, "kept"), new("delete", 0, 1)],
            "record" => [new("set", "a", Secret), new("set", "b", Secret), new("set", "a", "kept"), new("remove", "b")],
            "register" => [new("set", Secret), new("set", "kept")],
            "set" => [new("add", Secret), new("add", "kept"), new("remove", Secret)],
            _ => [new("insert", 0, Secret + "kept"), new("delete", 0, Secret.Length)],
        };
        source.Write(operations);
        Assert.Equal(ValueOf(source), ValueOf(CleanCopyOf(source)));
    }

    [Fact]
    public void A_copy_of_a_map_lacks_overwritten_and_removed_properties()
    {
        _map.Write(Put("ann", ("Name", "Ann"), ("Pin", Secret)), Put("bob", ("Name", "Bob"), ("Pin", Secret)), Put("cy", ("Pin", Secret)));
        _map.Write(Put("ann", ("Pin", "none")), Put("bob", ("Pin", ItemJson.Absent)), new ObjectMessages.Do("remove", "cy/Pin"));
        Assert.Equal(ItemsOf(_map), ItemsOf(CleanCopyOf(_map)));
    }

    [Fact]
    public void A_copy_of_a_map_lacks_the_properties_of_removed_and_replaced_items()
    {
        _map.Write(Put("ann", ("Name", "Ann")), Put("bob", ("Name", "Bob")), Put("cy", ("Name", "Cy")));
        _map.Write(Put("ann", ("Pin", Secret)), Put("bob", ("Pin", Secret)));
        _map.Write(new MapMessages.Remove("ann"), new ObjectMessages.Do("set", "bob/", 5));
        Assert.Equal(ItemsOf(_map), ItemsOf(CleanCopyOf(_map)));
    }

    [Theory]
    [InlineData("Pin", "pin")]
    [InlineData("pin", "Pin")]
    public void A_copy_of_a_map_lacks_a_value_that_was_overwritten_under_another_casing_of_the_property_name(string old, string current)
    {
        _map.Write(Put("ann", (old, Secret)), Put("bob", ("Name", "Bob")), Put("bob", (old, Secret)));
        _map.Write(new ObjectMessages.Do("set", $"ann/{current}", "none"), new ObjectMessages.Do("set", $"bob/{current}", "none"));
        Assert.Equal([$$"""ann true {"{{current}}":"none"}""", $$"""bob true {"Name":"Bob","{{current}}":"none"}"""], ItemsOf(CleanCopyOf(_map)));
        Assert.Equal(Literal.Map.Of(($"ann/{old}", Secret), ($"bob/{old}", Secret)), _map.Ask<PlainValue>(new ObjectCopy.GetOldSpellings()).Value);

        // A move to a new recovery phrase keeps both spellings. The one that counts is last in the text.
        var contents = _map.Ask<ObjectCopy>(new ObjectCopy.GetWithOldSpellings());
        var moved = Device.Of(contents.Create);
        moved.Write(contents.Operations);
        Assert.Equal(ItemsOf(_map), ItemsOf(moved));
        Assert.All(moved.Ask<IReadOnlyList<StoredItem>>(new MapMessages.Get()), item => Assert.True(item.Text.EndsWith("\"none\"}"u8)));
    }

    [Fact]
    public void A_copy_of_a_map_keeps_properties_that_differ_only_in_case_if_one_write_set_both()
    {
        _map.Write(Put("added", ("a", 1), ("A", 2), ("Pin", Secret)), Put("added", ("a", 3), ("A", 2), ("Pin", "none")));
        _map.Write(Put("changed", ("Name", "Bob")), Put("changed", ("a", 1), ("A", 2)));
        Assert.Equal(ItemsOf(_map), ItemsOf(CleanCopyOf(_map)));
    }

    [Fact]
    public void A_copy_of_a_record_that_looks_like_a_map_keeps_all_its_fields()
    {
        _map.Write(new ObjectMessages.Do("set", "docs/", true), new ObjectMessages.Do("set", "src/main", Secret));
        _map.Write(new ObjectMessages.Do("set", "src/main", "kept"));
        Assert.Equal(ValueOf(_map), ValueOf(CleanCopyOf(_map)));
    }

    [Fact]
    public void A_copy_of_a_typed_list_keeps_its_order_and_lacks_the_keys_of_removed_items()
    {
        _map.Write(new ListMessages.Begin());
        _map.Write(new ListMessages.Insert(0, ["b", Secret, "a"]), Put("a", ("N", 1)), Put("b", ("N", 2)), Put(Secret, ("N", 3)));
        _map.Write(new MapMessages.Remove(Secret));
        Assert.Equal(["b", "a"], CleanCopyOf(_map).Ask<IReadOnlyList<StoredItem>>(new ListMessages.Get()).Select(item => item.Key));
    }

    [Fact]
    public void A_copy_of_a_map_keeps_an_item_that_was_concurrently_changed_and_removed()
    {
        // Hashes decide which write of a field is shown, so several items are needed to get both orders.
        string[] keys = [.. Enumerable.Range(0, 16).Select(i => $"key{i}")];
        _map.Write([.. keys.Select(key => Put(key, ("Name", "Ann"), ("Pin", Secret)))]);
        var other = _map.Another();
        other.Write([.. keys.Select(key => new MapMessages.Remove(key))]);
        _map.Write([.. keys.Select(key => Put(key, ("Pin", "none")))]);
        _map.Pull(other);
        Assert.Equal(keys.Length, ItemsOf(_map).Length);
        Assert.Equal(ItemsOf(_map), ItemsOf(CleanCopyOf(_map)));
    }

    [Fact]
    public void A_copy_of_a_record_keeps_fields_with_slashes_in_their_names()
    {
        _map.Write(new ObjectMessages.Do("set", "docs/", Secret), new ObjectMessages.Do("set", "docs/a", 1), new ObjectMessages.Do("set", "text/html", 2));
        _map.Write(new ObjectMessages.Do("remove", "docs/"));
        Assert.Equal(ValueOf(_map), ValueOf(CleanCopyOf(_map)));
    }

    private static Device CleanCopyOf(Device source)
    {
        Assert.Contains(Secret, PayloadsOf(source), StringComparison.Ordinal);
        var contents = source.Ask<ObjectCopy>(new ObjectCopy.Get(null));
        var copy = Device.Of(contents.Create);
        copy.Write(contents.Operations);
        Assert.DoesNotContain(Secret, PayloadsOf(copy), StringComparison.Ordinal);
        return copy;
    }

    private static string PayloadsOf(Device device) => device.Ask<string>(new Payloads());

    private sealed record Payloads : IObjectQuery
    {
        public object Answer(ReplicatedObject target, Model.Dag.DagVersion at) =>
            string.Concat(Enumerable.Range(0, target.Scope.Log.Count).Select(entry => TextOf(target.Scope.PayloadOf(entry))));
    }

    private static string TextOf(Literal value) => System.Text.Encoding.UTF8.GetString(JsonText.Write(value));

    private static MapMessages.Put Put(string key, params (string, Literal)[] properties) => new([new(key, Literal.Boolean.True, Literal.Map.Of(properties))]);

    private static Literal? ValueOf(Device device) => device.Ask<PlainValue>(new ObjectMessages.GetValue()).Value;

    private static string[] ItemsOf(Device device) => [.. device.Ask<IReadOnlyList<StoredItem>>(new MapMessages.Get())
        .Select(item => $"{item.Key} {TextOf(item.Itself!)} {TextOf(item.Properties)}").Order(StringComparer.Ordinal)];

    private const string Secret = "SECRET1234";
}
