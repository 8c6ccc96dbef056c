using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>The shortcuts for a private object's usual entries give the results of the general code.</summary>
public sealed class QuickPathTests
{
    private static readonly MemberSecret Ann = Member.SecretOf("Ann"), Bob = Member.SecretOf("Bob"), Link = Member.SecretOf("link");

    [Fact]
    public void Reading_an_entry_from_its_stored_text_agrees_with_parsing_it()
    {
        var random = new Random(1);
        var (_, ann) = Member.Begin("laptop", Ann);
        var keys = new Keyring(ann.Outer, Ann);
        keys.CatchUp();
        var (reader, log, seed) = (new ContentReader(ann.Outer, keys), ann.Replica.Log, keys.SeedOf(keys.Epochs[0])!);
        int opened = 0;
        for (int entry = 1; entry <= 2_000; entry++)
        {
            var salt = ContentHash.Of(BitConverter.GetBytes(entry));
            string text = OddContents.Respell(random, OddContents.Next(random, OddContents.KeyOf(seed, ann.Outer.Id, (ContentHash)ann.Id, salt)).Text);
            Assert.Null(ann.Forge(log.Frontier, [("content", Literal.Map.Of(("epoch", $"{keys.Epochs[0]}"), ("text", text))), .. OtherFields(random, salt)]));

            var expected = ContentCipher.Decrypt(text, seed, ann.Outer.Id, ann.Id, salt, out var content);
            Assert.Equal((entry, expected, $"{content}"), (entry, reader.Decrypt(entry, out var actual, out _), $"{actual}"));
            Assert.Equal(JsonText.Write(content?["do"] as Literal.Map ?? Literal.Map.Empty), reader.TextOf(log.HashOf(entry)).ToArray());
            var envelope = new ContentEnvelope(ann.Outer.Scope.TextOf(entry).Span);
            if (envelope.IsUsual && new EpochCipher(seed, ann.Outer.Id).Open(envelope) is not null) opened++;
        }
        Assert.InRange(opened, 700, 1_300);
    }

    [Fact]
    public void The_signed_bytes_are_the_canonical_JSON_of_the_specified_map()
    {
        var random = new Random(1);
        for (int heads = 0; heads < 100; heads++)
        {
            var (id, on) = (NextHash(), Position.Of([.. Enumerable.Range(0, heads).Select(_ => NextHash())]));
            string text = OddContents.Respell(random, $"{id}");
            var payload = Literal.Map.Of((text, new Literal.Array([.. Enumerable.Range(0, heads).Select(i => (Literal)i)])));
            var map = Literal.Map.Of(
                ("object", $"{id}"), ("payload", payload), ("prevEntryHashes", on.ToLiteral()), ("protocol", "hhs-actors/v1"), ("type", text));
            Assert.Equal(CanonicalJson.Write(map), BoundSignature.MessageOf(payload.With("signature", "x"), id, text, on));
        }

        ContentHash NextHash() => ContentHash.Of(BitConverter.GetBytes(random.NextInt64()));
    }

    [Fact]
    public void A_whole_number_has_the_value_of_the_same_number_with_a_fraction()
    {
        var random = new Random(1);
        for (int i = 0; i < 2_000; i++)
        {
            byte[] digits = System.Text.Encoding.ASCII.GetBytes($"{random.NextInt64() >> random.Next(64)}");
            Assert.True(LiteralReader.TryReadPayload(digits, out var whole, out bool isCanonical, out _));
            Assert.Equal(JsonText.Write(LiteralReader.ReadTrusted([.. digits, .. ".0"u8])), JsonText.Write(whole));
            Assert.True(!isCanonical || CanonicalJson.Write(whole).SequenceEqual(digits));
        }
    }

    [Fact]
    public void A_guests_signatures_can_be_verified_before_her_join_is_validated()
    {
        var (ann, guest) = WithUnsentGuest();
        for (int entry = 1; entry < guest.Replica.Log.Count; entry++)
            Assert.True(ann.Outer.SignatureOf(guest.Outer.Scope.PayloadOf(entry), guest.Replica.Log.HeaderOf(entry).PrevEntryHashes)?.IsValid());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_verified_signature_does_not_admit_a_write_without_the_join_in_its_history(bool isJoinInLog)
    {
        var (ann, guest) = WithUnsentGuest();
        var beforeJoin = ann.Replica.Log.Frontier;
        ann.Outer.SignatureOf(guest.Outer.Scope.PayloadOf(ann.Replica.Log.Count), beforeJoin);
        if (isJoinInLog) ann.Hear(guest);
        var write = guest.Outer.Scope.PayloadOf(guest.Replica.Log.Count - 1);
        ann.Outer.Scope.VerifiedSignatures.Set([ann.Outer.SignatureOf(write, beforeJoin)!]);
        Assert.Contains("is unknown in this object", ann.Admit(write, beforeJoin));
    }

    [Theory]
    [InlineData("""{"author":1,"change":{}}""")]
    [InlineData("""{"author":"x","change":[1,{},{"card":1},{"card":{"device":1}},{"card":{"device":"x"}}]}""")]
    public void A_malformed_payload_has_no_signature_to_verify_ahead(string json)
    {
        var payload = (Literal.Map)LiteralReader.ReadTrusted(System.Text.Encoding.UTF8.GetBytes(json));
        Assert.Null(Member.Begin("laptop", Ann).First.Outer.SignatureOf(payload, Position.Empty));
    }

    [Fact]
    public void Cached_judges_and_rights_agree_with_new_searches_in_random_histories()
    {
        int cached = 0;
        for (int seed = 0; seed < 12; seed++)
        {
            var random = new Random(seed);
            var (create, ann) = Member.Begin("laptop", Ann);
            // The key of the phone has cards of two people.
            Member[] all = [ann, new("phone", Bob, create), new("tablet", Bob, create), new("phone", Member.SecretOf("Cleo"), create), new("pc", Ann, create)];
            Assert.Null(ann.Decide(ann.Opening(Link, Right.Write)));
            for (int step = 0; step < 80; step++)
            {
                var writer = all[random.Next(2) * random.Next(all.Length)];
                writer.Hear(ann);
                WriteRandomEntry(random, writer, all[random.Next(1, all.Length)]);
                ann.Hear(writer);
                for (int i = 0; i < 4; i++) cached += CompareRights(random, ann.Outer, all);
            }
        }
        Assert.True(cached > 4_000, $"{cached} cached answers");
    }

    private static void WriteRandomEntry(Random random, Member writer, Member other)
    {
        var log = writer.Replica.Log;
        AccessChange? change = random.Next(24) switch
        {
            < 3 => new AccessChange.GrantRight(other.Person.Id, (Right)random.Next(1, 4)),
            < 5 => new AccessChange.AddDevice(other.Card),
            < 7 => new AccessChange.Takes(other.Person.Id, (Right)random.Next(1, 4)),
            < 11 => writer.Joining(Link, Right.Write),
            11 => new AccessChange.Strikes(DeviceRevocation.Create(other.Person, other.Id)),
            12 => new AccessChange.UndoEntry(log.HashOf(random.Next(log.Count))),
            13 => new AccessChange.Closes(Link.Id),
            _ => null,
        };
        var on = change is AccessChange.Joins ? log.Frontier : log.PositionOf(RandomVersion(random, log));
        writer.Forge(on, change is null ? AnyContent : ("change", new Literal.Array(change.ToLiteral())));
    }

    // Returns the number of answers for which the shortcut applied.
    private static int CompareRights(Random random, PrivateObject obj, Member[] devices)
    {
        var log = obj.Scope.Log;
        var (from, at) = (RandomVersion(random, log), RandomVersion(random, log));
        var fresh = new RightsJudge(obj, log.VersionOf([.. log.Cover(from, obj.PlainEntries)]), []);
        Assert.Equal(fresh.From.Tips, obj.JudgeFrom(from).From.Tips);
        foreach (var device in devices) Assert.Equal(fresh.SearchRightOf(device.Id, at), obj.JudgeFrom(from).Of(device.Id, at));
        return devices.Count(device => obj.Devices.Within(at, device.Id) is not null);
    }

    private static DagVersion RandomVersion(Random random, DagLog log) =>
        random.Next(2) == 0 ? log.FrontierVersion : log.MinimalVersionOf([random.Next(log.Count), random.Next(log.Count)]);

    private static (string, Literal)[] OtherFields(Random random, ContentHash epoch) => random.Next(20) switch
    {
        0 => [("keys", Literal.Map.Of(("epoch", $"{epoch}")))],
        1 => [("need", new Literal.Array((Literal)$"{epoch}"))],
        2 => [("change", new Literal.Array())],
        _ => [],
    };

    private static (Member Ann, Member Guest) WithUnsentGuest()
    {
        var (create, ann) = Member.Begin("laptop", Ann);
        Assert.Null(ann.Decide(ann.Opening(Link, Right.Write)));
        var guest = new Member("phone", Bob, create);
        guest.Hear(ann);
        Assert.Null(guest.Forge(guest.Replica.Log.Frontier, ("change", new Literal.Array(guest.Joining(Link, Right.Write).ToLiteral()))));
        Assert.Null(guest.Forge(guest.Replica.Log.Frontier, AnyContent));
        return (ann, guest);
    }

    private static (string, Literal) AnyContent => ("content", Literal.Map.Of(("epoch", Link.Id), ("text", "text")));
}
