using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>The example of docs/protocol/private.md, byte for byte: what was written so is read for ever.</summary>
public sealed class PrivateVectorTests
{
    [Fact]
    public void The_documented_example_of_an_encrypted_object_is_serialized_byte_for_byte_and_can_be_read()
    {
        var (create, entry) = Example(out var first, out var payload);
        Assert.Equal(Vector.File("private.json").GetProperty("create").GetRawText(), create);
        Assert.Equal(Vector.File("private.json").GetProperty("entry").GetRawText(), entry);
        Assert.Null(first.Admit(payload, Position.Of(first.Outer.Id)));
        Assert.Equal("Dear diary", first.Text);
    }

    internal static (string Create, string Entry) Example(out Member first, out Literal.Map payload)
    {
        var person = new MemberSecret(Secret(1));
        var device = new MemberSecret(Secret(33));
        var card = Card.Create(person, device);
        var create = PrivateWriter.Create(TextPayloads.Create("diary"), device, [Owner.Create(person)], card, new byte[32]);
        first = new("laptop", person, create, device);
        var keys = new Keyring(first.Outer, device);
        var contents = first.Contents;
        var writer = new PrivateWriter(first.Outer, new(first.Outer, keys, () => contents), new(first.Outer, keys, device), device);
        var text = (ReplicatedText)first.Contents.Object!;
        var at = first.Replica.Log.FrontierVersion;
        (payload, _) = writer.Write(TextPayloads.Insert(text.View(first.Contents.At(at)), 0, "Dear diary"), [], at, new byte[32]);
        return (create.ToString(), payload.ToString());

        static SecretKey Secret(int from) => SecretKey.FromSeed([.. Enumerable.Range(from, 32).Select(i => (byte)i)]);
    }
}
