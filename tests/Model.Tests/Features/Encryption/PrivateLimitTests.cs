using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>Limits of private objects, from both sides.</summary>
public sealed class PrivateLimitTests
{
    private static readonly MemberSecret Ann = Member.SecretOf("ann's words"), Bob = Member.SecretOf("bob's words");

    [Fact]
    public void An_entry_of_an_encrypted_object_has_at_most_64_membership_changes_and_16_key_requests()
    {
        AssertLimit(PrivateEntry.ChangesMax, n => ("change", Array(n, i => Literal.Map.Of(("close", Hash(i))))));
        AssertLimit(PrivateEntry.NeedsMax, n => ("need", Array(n, i => Hash(i))));
    }

    [Fact]
    public void Parsing_refuses_an_entry_of_an_encrypted_object_with_too_many_keys_or_too_much_content()
    {
        AssertLimit(EpochKeys.CarriedMax, n => ("keys", Literal.Map.Of(
            ("epoch", Hash(0)), ("carries", Literal.Map.FromPairs([.. Enumerable.Range(0, n).Select(i => KeyValuePair.Create(Hash(i), (Literal)Hash(i)))])))));
        const int Boxes = 519;   // one more is over 800,000 characters
        AssertLimit(Boxes, n => ("keys", Literal.Map.Of(("epoch", Hash(0)), ("long", Convert.ToBase64String(new byte[n * KeyBox.LongBytes])))));
        AssertLimit(961_300, n => ("content", Literal.Map.Of(("epoch", Hash(0)), ("text", new string('A', n)))));
    }

    [Fact]
    public void The_longest_allowed_plaintext_fits_into_an_entry_when_encrypted()
    {
        string sealing = ContentCipher.Encrypt(new byte[ContentCipher.TextBytesMax], new byte[32], default, Ann.Id, default);
        Assert.InRange(sealing.Length, 900_000, 961_300);
        Assert.Equal(DecryptResult.Invalid, ContentCipher.Decrypt(sealing, new byte[32], default, Ann.Id, default, out _));   // zeros are no JSON
    }

    [Fact]
    public void An_invitation_allows_at_most_1000_uses_and_a_signature_of_bounded_length()
    {
        var signed = SignedStatement.Sign(Literal.Map.Empty, "", Ann.Signing);
        AssertLimit(AccessChange.UsesMax, n => ("change", Array(1, _ => new AccessChange.OpenLink(Bob.Signing.PublicKey, Bob.Boxes, Right.Read, n, signed).ToLiteral())));
        AssertLimit(signed.Length, n => ("change", Array(1, _ => new AccessChange.OpenLink(Bob.Signing.PublicKey, Bob.Boxes, Right.Read, 1, new string('A', n)).ToLiteral())));
    }

    [Fact]
    public void An_encrypted_object_has_at_most_8_owners()
    {
        Assert.Null(Create(PrivateEntry.OwnersMax));
        Assert.NotNull(Create(PrivateEntry.OwnersMax + 1));

        static Reject? Create(int owners) => PrivateObject.CheckCreate(
            PrivateWriter.Create(Literal.Map.Empty, Ann, [.. Enumerable.Range(1, owners - 1).Select(i => Member.SecretOf($"{i}")).Prepend(Ann).Select(Owner.Create)], null, new byte[32]));
    }

    [Fact]
    public void A_member_of_an_encrypted_object_can_add_up_to_16_own_devices_and_a_manager_up_to_256_for_that_member()
    {
        var (create, ann) = Member.Begin("laptop", Ann);
        var bob = new Member("bob's phone", Bob, create);
        ann.Decide(new AccessChange.GrantRight(Bob.Id, Right.Read), new AccessChange.AddDevice(bob.Card));
        bob.Hear(ann);
        Assert.Null(bob.Decide(Devices(1, 15)));
        Assert.Contains("16 devices", bob.Decide(Devices(16, 1)), StringComparison.Ordinal);
        ann.Hear(bob);
        foreach (int from in (int[])[16, 80, 144]) Assert.Null(ann.Decide(Devices(from, 64)));
        Assert.NotNull(ann.Decide(Devices(208, 49)));
        Assert.Null(ann.Decide(Devices(208, 48)));

        static AccessChange[] Devices(int from, int count) => [.. Enumerable.Range(from, count).Select(i => new AccessChange.AddDevice(Card.Create(Bob, Member.SecretOf($"device {i}"))))];
    }

    [Fact]
    public void Evaluating_a_long_chain_of_member_removals_and_undos_does_not_overflow_a_small_stack()
    {
        const int Rounds = 500;
        Exception? failure = null;
        var thread = new Thread(() => failure = Xunit.Record.Exception(Judge), maxStackSize: 256 << 10);
        thread.Start();
        thread.Join();
        Assert.Null(failure);

        static void Judge()
        {
            var (create, ann) = Member.Begin("laptop", Ann);
            var (phone, carol) = (Member.SecretOf("bob's phone"), Member.SecretOf("carol's words"));
            ann.Decide(new AccessChange.GrantRight(carol.Id, Right.Write), new AccessChange.AddDevice(Card.Create(Bob, phone)));
            var (laptop, on) = (Member.SecretOf("laptop"), ann.Replica.Log.Frontier);
            // An owner takes back what a manager rests on, beside what he does, and undoes that again: each round rests on the one before.
            for (int round = 0; round < Rounds; round++)
            {
                var given = Say(laptop, new AccessChange.GrantRight(Bob.Id, Right.Manage), on);
                var done = Say(phone, round % 2 == 0 ? new AccessChange.Takes(carol.Id, Right.Write) : new AccessChange.GrantRight(carol.Id, Right.Write), given);
                var taken = Say(laptop, new AccessChange.Takes(Bob.Id, Right.Manage), given);
                on = Say(laptop, new AccessChange.UndoEntry(taken[0]), Position.Of(done[0], taken[0]));
            }
            var at = ann.Replica.Log.FrontierVersion;
            Assert.Equal((Right.Manage, Right.Write), (ann.Outer.JudgeFrom(at).OfPerson(Bob.Id, at), ann.Outer.JudgeFrom(at).OfPerson(carol.Id, at)));
            Assert.Equal(Rounds, Enumerable.Range(0, ann.Replica.Log.Count).Count(entry => !ann.Outer.JudgeFrom(at).Counts(entry)));   // those that are undone

            Position Say(MemberSecret by, AccessChange change, Position on)
            {
                var payload = Literal.Map.Of(("action", "seal"), ("salt", Hash(ann.Replica.Log.Count)), ("change", new Literal.Array(change.ToLiteral())));
                Assert.Null(ann.Admit(BoundSignature.Sign(payload, by.Signing, ann.Outer.Scope, ann.Outer.TypeId, on), on));
                return Position.Of(ann.Replica.Log.HashOf(ann.Replica.Log.Count - 1));
            }
        }
    }

    private static void AssertLimit(int most, Func<int, (string Name, Literal Value)> part)
    {
        Assert.NotNull(Read(most));
        Assert.Null(Read(most + 1));

        PrivateEntry? Read(int n) => PrivateEntry.Read(
            Literal.Map.Of(("action", "seal"), ("author", Ann.Id), ("salt", Hash(0)), ("signature", ""), part(n)), isVerified: false, out _);
    }

    private static Literal.Array Array(int count, Func<int, Literal> item) => new([.. Enumerable.Range(0, count).Select(item)]);

    private static string Hash(int i) => ContentHash.Of(BitConverter.GetBytes(i)).ToString();
}
