using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using static Hhs.Groups.Tests.Migrations.RuledTown;

namespace Hhs.Groups.Tests.Migrations;

/// <summary>All devices read the same entries of a space with rules, whenever the entries and their keys arrive. Max has a modified app.</summary>
public sealed class RuledReadingTests
{
    private readonly RuledTown _town = new();
    private readonly MemberSecret _phone = Secret("max's phone");

    private RuledDevice Olga => _town.Olga;

    private RuledDevice Max => _town.Max;

    [Theory]
    [InlineData(0, "live"), InlineData(1, "ignored")]
    public void An_entry_that_inherits_more_than_16_further_heads_without_naming_them_is_ignored(int beyond, string verdict)
    {
        var merge = MergeBranches(1 + DecryptedContents.InheritedHeadsMax + beyond);

        var unnamed = Forge(merge, Literal.Map.Of(("do", Transaction(Post("unnamed", Max)))));
        var honest = Max.Write(Transaction(Post("honest", Max)), merge);

        Assert.Equal((verdict, "live"), (Max.VerdictOf(unnamed), Max.VerdictOf(honest)));
    }

    [Fact, Trait("Category", "Long")]
    public void A_final_payment_outlasts_a_restart_although_many_entries_build_on_one_wide_merge()
    {
        var merge = MergeBranches(100);
        for (int i = 0; i < 40; i++) Max.Write(Transaction(Post($"after {i}", Max)), merge);
        Olga.Hear(Max);
        var payment = Olga.Write(Payment(Olga, _town.Ann, 10));
        Olga.Seal();

        Assert.True(Olga.Reload().IsFinal(payment));
        Assert.Equal(Olga.Settled.Order, Olga.Reload().Order);
    }

    [Fact, Trait("Category", "Long")]
    public void A_write_on_more_heads_than_it_can_name_is_read_and_follows_its_devices_last_write()
    {
        var root = Max.Heads;
        var own = Olga.Write(Transaction(Post("own", Olga)));
        Max.Hear(Olga);
        var merges = Enumerable.Range(0, 2).SelectMany(_ => MergeBranches(Limits.PrevEntryHashesMax / 2, root)).ToArray();
        foreach (int entry in Enumerable.Range(Olga.Replica.Log.Count, Max.Replica.Log.Count - Olga.Replica.Log.Count))
            Olga.Replica.Append(Max.Replica.PayloadOf(Max.Replica.Log.HashOf(entry)), Max.Replica.Log.HeaderOf(entry).PrevEntryHashes);

        var edit = Olga.Write(Transaction(Update("Posts", "own", ("text", "edited"))), Position.Of([own, .. merges]));

        Assert.Equal("live", Olga.VerdictOf(edit));
        var log = Olga.Space.Space.Scope.Log;
        Assert.True(log.TryIndex(edit, out int number));
        Assert.Contains(own, log.HeaderOf(number).PrevEntryHashes);
    }

    [Fact]
    public void An_entry_that_names_a_removal_is_read_although_its_key_arrives_before_that_of_the_first_entry()
    {
        var cy = _town.Device("cy", "cy's phone");
        Decide(new AccessChange.GrantRight(cy.Me, Right.Write), new AccessChange.AddDevice(cy.Card));
        var removal = Decide(new AccessChange.Takes(Secret("nobody").Id, Right.Read));
        var contents = Literal.Map.Of(("do", Transaction(Post("early", Max))), ("on", Position.Of(removal).ToLiteral()));
        var post = Forge(Max.Heads, contents, Secret("cy's phone"));
        Olga.Hear(Max);
        Olga.DistributeKeys();

        cy.Hear(Olga);

        Assert.Equal(("live", "live"), (Olga.VerdictOf(post), cy.VerdictOf(post)));
    }

    // Writes concurrent posts, and merges them with an entry that has no operation.
    private Position MergeBranches(int count, Position? root = null)
    {
        root ??= Max.Heads;
        var branches = Enumerable.Range(0, count).Select(_ => Max.Write(Transaction(Post($"{Max.Replica.Log.Count}", Max)), root));
        return Position.Of(Forge(Position.Of([.. branches]), Literal.Map.Empty));
    }

    // Unlike an honest manager, Max gives the new members no key.
    private ContentHash Decide(params AccessChange[] changes) =>
        Append(Max.Heads, ("change", new Literal.Array([.. changes.Select(change => (Literal)change.ToLiteral())])));

    // The contents have a key of their own, which carries no older key. Olga and the given readers get it.
    private ContentHash Forge(Position on, Literal.Map contents, params MemberSecret[] readers)
    {
        var (salt, id) = (NextSalt, Max.Outer.Id);
        byte[] seed = _phone.Derive("seed", salt.ToBytes());
        var epoch = Keyring.NameOf(seed, Max.Id, salt);
        var recipients = readers.Append(Secret("olga's laptop")).Select(reader => new KeyRecipient(ContentHash.Parse(reader.Id), reader.Boxes));
        byte[] boxes = [.. recipients.SelectMany(reader => KeyBox.CreateLong(_phone, salt, reader, seed, epoch, id))];
        return Append(on,
            ("keys", new EpochKeys(epoch, new Dictionary<ContentHash, ContentHash>(), null, [], boxes).ToLiteral()),
            ("content", Literal.Map.Of(("epoch", $"{epoch}"), ("text", ContentCipher.Encrypt(JsonText.Write(contents), seed, id, Max.Id, salt)))));
    }

    private ContentHash Append(Position on, params (string, Literal)[] parts)
    {
        var payload = Literal.Map.Of([("action", "seal"), ("salt", $"{NextSalt}"), .. parts]);
        return Max.Replica.Append(BoundSignature.Sign(payload, _phone.Signing, Max.Outer.Scope, Max.Outer.TypeId, on), on);
    }

    private ContentHash NextSalt => ContentHash.Of(BitConverter.GetBytes(Max.Replica.Log.Count));
}
