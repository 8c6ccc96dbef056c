using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>Private copies of objects: they show the same, and have none of the past.</summary>
public sealed class ObjectCopyTests
{
    [Fact(Timeout = Hang.Test)]
    public async Task An_encrypted_copy_has_the_same_value_as_its_source_for_each_data_type()
    {
        await using var node = await HhsNode.StartAsync(new());
        (string Type, (string Word, Literal[] With)[] Operations)[] all =
        [
            ("counter", [("add", [5]), ("add", [-7])]),
            ("growset", [("add", ["a", 1])]),
            ("list", [("insert", [0, .. Enumerable.Range(0, 100).Select(i => (Literal)i)]), ("delete", [0, 2])]),
            ("log", [("append", ["first"]), ("append", ["second"])]),
            ("record", [("set", ["a", 1]), ("set", ["b", "two"]), ("remove", ["a"])]),
            ("register", [("set", ["old"]), ("set", ["new"])]),
            ("set", [("add", ["a"]), ("add", ["b"]), ("remove", ["a"])]),
            ("text", [("insert", [0, "lions and zebras"]), ("delete", [0, 10])]),
        ];
        foreach (var (name, operations) in all)
        {
            var type = TypeRegistry.BuiltIn.Descriptions.Single(one => one.Name == name);
            var source = await node.Objects.CreateAsync(type.Create(new(name)));
            foreach (var (word, with) in operations) await source.ApplyAsync(new ObjectMessages.Do(word, with));
            var copy = await CopyAsync(node, source, type.Create(new("copy")));
            Assert.Equal((name, await ValueAsync(source)), (name, await ValueAsync(copy)));
            // Of a private one there is a copy with members of its own.
            Assert.Equal((name, await ValueAsync(source)), (name, await ValueAsync(await CopyAsync(node, copy, type.Create(new("again"))))));
        }
    }

    [Fact(Timeout = Hang.Test)]
    public async Task An_encrypted_copy_of_a_record_keeps_its_schema_and_copying_to_another_type_is_refused()
    {
        await using var node = await HhsNode.StartAsync(new());
        var record = await node.RecordAsync("page", RecordPayloads.Create("", Literal.Map.Of(("title", "Home")))["initial"] as Literal.Map,
            new Dictionary<string, FieldRule> { ["title"] = new("string", IsRequired: true) });
        var copy = await CopyAsync(node, record.Object, RecordPayloads.Create("copy"));
        Assert.Equal(await ValueAsync(record.Object), await ValueAsync(copy));
        Assert.Contains("no field", (await Assert.ThrowsAsync<HhsException>(() => copy.ApplyAsync(new ObjectMessages.Do("set", "other", 1)))).Message, StringComparison.Ordinal);

        Assert.Contains("it is a record", (await Assert.ThrowsAsync<HhsException>(() => CopyAsync(node, copy, TypeRegistry.BuiltIn.Descriptions.Single(type => type.Name == "text").Create(new("")))))
            .Message, StringComparison.Ordinal);
    }

    private static async Task<ObjectHandle> CopyAsync(HhsNode node, ObjectHandle source, Literal.Map empty)
    {
        var copy = await source.AskAsync<ObjectCopy>(new ObjectCopy.Get(empty));
        var made = await node.Objects.CreateAsync(copy.Create, isPrivate: true);
        if (copy.Operations.Count > 0) await made.ApplyAllAsync(copy.Operations);
        return made;
    }

    private static async Task<Literal?> ValueAsync(ObjectHandle of) => (await of.AskAsync<PlainValue>(new ObjectMessages.GetValue())).Value;
}
