using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>Random decisions about a private object, by anybody and on any earlier version: what is admitted, and who may do what then, is what the page says.</summary>
public sealed class PrivateRightsTests
{
    private static readonly MemberSecret[] People = Make("person", 5), Devices = Make("device", 8), Links = Make("link", 3);

    [Theory, Trait("Category", "Long")]
    [InlineData(0)]
    public void Validity_and_rights_in_encrypted_objects_in_random_histories_match_the_reference_implementation(int first)
    {
        int admitted = 0;
        for (int seed = first; seed < first + 60; seed++) admitted += Run(seed);
        Assert.True(admitted > 60 * 8, $"{admitted} entries");
    }

    [Theory, Trait("Category", "Long"), Trait("Category", "Release")]
    [InlineData(10_000)]
    public void Validity_and_rights_in_encrypted_objects_match_the_reference_implementation_in_thousands_of_random_histories(int first)
    {
        for (int seed = first; seed < first + Edition.Of(3_000, small: 300); seed++) Run(seed);
    }

    [Fact, Trait("Category", "Long")]
    public void Restoring_writes_of_removed_members_and_closing_invitations_is_valid_and_gives_nobody_new_access()
    {
        var done = Enumerable.Range(0, 20).Select(Decide).ToArray();
        Assert.True(done.Sum(one => one.Restored) > 30 && done.Sum(one => one.Closed) > 5, string.Join(' ', done));
    }

    [Fact, Trait("Category", "Long"), Trait("Category", "Release")]
    public void Restoring_writes_of_removed_members_and_closing_invitations_gives_nobody_new_access_in_hundreds_of_random_histories()
    {
        for (int seed = 10_000; seed < 10_000 + Edition.Of(500, small: 60); seed++) Decide(seed);
    }

    [Theory, Trait("Category", "Long")]
    [InlineData(10_017), InlineData(10_027), InlineData(10_262), InlineData(13_894), InlineData(14_857), InlineData(14_862), InlineData(14_891)]
    public void Restoring_writes_gives_no_key_to_an_invitation_with_a_void_closing_or_to_a_disputed_guest(int seed) => Decide(seed);

    // Managers and guests act on earlier versions, and now and then the owner brings back late texts, or closes what is spent.
    private static (int Restored, int Closed) Decide(int seed)
    {
        var random = new Random(seed);
        var create = PrivateWriter.Create(Literal.Map.Empty, People[0], [Owner.Create(People[0])], null, new byte[32]);
        var replica = MemoryReplica.Of(create);
        var (obj, log) = ((PrivateObject)replica.Replica.Object!, replica.Log);
        var oracle = new PrivateOracle(obj.Id, create);
        var (restored, closed, written) = (0, 0, 0);
        foreach (int i in (int[])[1, 2])
            Write(People[0], log.Frontier, new AccessChange.GrantRight(People[i].Id, Right.Manage), new AccessChange.AddDevice(Card.Create(People[i], Devices[i])));
        foreach (var (author, link) in new[] { (People[0], Links[0]), (Devices[1], Links[1]) })
        {
            string signed = SignedStatement.Sign(AccessChange.OpeningStatement(obj.Id, Right.Write, 2), AccessChange.OpeningProtocol, link.Signing);
            Write(author, log.Frontier, new AccessChange.OpenLink(link.Signing.PublicKey, link.Boxes, Right.Write, 2, signed));
        }
        for (int step = 0; step < 60; step++)
        {
            var on = log.PositionOf(log.MinimalVersionOf([random.Next(Math.Max(0, log.Count - 5), log.Count)]));
            var author = random.Next(4) == 0 ? People[0] : Devices[random.Next(2) == 0 ? random.Next(1, 3) : random.Next(3, Devices.Length)];
            Write(author, on, Array.IndexOf(Devices, author) < 3 ? Next(random, obj, author, on, log) : Joining(author, on));
            if (step % 10 != 9) continue;
            if (random.Next(2) == 0) CloseSpent();
            foreach (int entry in Enumerable.Range(1, log.Count - 1).Where(_ => random.Next(2) == 0).ToArray()) Restore(log.HashOf(entry));
        }
        return (restored, closed);

        AccessChange Joining(MemberSecret device, Position on)
        {
            var (link, card) = (Links[random.Next(Links.Length)], Card.Create(People[3 + (Array.IndexOf(Devices, device) % 2)], device));
            string signed = SignedStatement.Sign(AccessChange.JoinStatement(device.Id, obj.Id, on), AccessChange.JoinProtocol, link.Signing);
            return new AccessChange.Joins(link.Id, card, signed, new MemberRoster(obj, log.FrontierVersion).LinkOf(link.Id)?.Terms.Right ?? Right.Read);
        }

        void CloseSpent()
        {
            AccessChange[] closings = [.. new MemberRoster(obj, log.FrontierVersion).SpentLinks.Select(link => new AccessChange.Closes(link.Id))];
            if (closings.Length == 0) return;
            Assert.True(Write(People[0], log.Frontier, closings), $"seed {seed}: a closing is refused");
            Assert.All(closings, closing => Assert.Null(oracle.FromAll().Open(((AccessChange.Closes)closing).Link)));
            closed++;
        }

        void Restore(ContentHash removal)
        {
            if (new LateTextRecovery(obj, log.FrontierVersion).Plan([removal], out _) is not { } plan) return;
            string before = Standing();
            foreach (var changes in plan)
            {
                Assert.True(Write(People[0], log.Frontier, changes), $"seed {seed}: the entry for late texts is refused");
                Assert.Equal((seed, before), (seed, Standing()));
            }
            restored++;
        }

        // The rights and the open links by the oracle, and all to whom a writer would give the key.
        string Standing()
        {
            var now = oracle.FromAll();
            var readers = KeyRecipient.At(obj, log.FrontierVersion).Select(reader => reader.Id.ToString()).Order(StringComparer.Ordinal);
            var rights = People.Select(person => now.OfPerson(person.Id)).Concat(Devices.Select(device => now.Of(device.Id)));
            return $"{string.Join(' ', rights)}; {string.Join(' ', Links.Select(link => now.Open(link.Id) is not null))}; {string.Join(' ', readers)}";
        }

        bool Write(MemberSecret author, Position on, params AccessChange[] changes)
        {
            var payload = Literal.Map.Of(("action", "seal"), ("salt", ContentHash.Of(BitConverter.GetBytes(written++)).ToString()),
                ("change", new Literal.Array([.. changes.Select(change => (Literal)change.ToLiteral())])));
            var entry = Entry.Make(BoundSignature.Sign(payload, author.Signing, obj.Scope, obj.TypeId, on), on);
            bool isAdmitted = replica.Admit(entry) is Judgement.Admitted;
            Assert.Equal((seed, isAdmitted), (seed, oracle.Admits((Literal.Map)entry.Payload, on)));
            if (!isAdmitted) return false;
            oracle.Add(entry.Hash, (Literal.Map)entry.Payload, on);
            Assert.Equal((seed, null), (seed, oracle.Difference(obj)));
            return true;
        }
    }

    private static int Run(int seed)
    {
        var random = new Random(seed);
        var create = PrivateWriter.Create(Literal.Map.Empty, People[0], [.. People.Take(random.Next(1, 3)).Select(Owner.Create)], null, new byte[32]);
        var replica = MemoryReplica.Of(create);
        var obj = (PrivateObject)replica.Replica.Object!;
        var oracle = new PrivateOracle(obj.Id, create);
        for (int step = 0; step < 40; step++)
        {
            var log = replica.Log;
            int latest = Math.Max(0, log.Count - 4);
            var on = random.Next(3) == 0 ? log.Frontier : log.PositionOf(log.MinimalVersionOf([random.Next(latest, log.Count), random.Next(log.Count)]));
            var author = random.Next(3) == 0 ? People[random.Next(People.Length)] : random.Next(2) == 0 ? People[0] : Devices[random.Next(Devices.Length)];
            var change = new Literal.Array([.. Enumerable.Range(0, random.Next(4) == 0 ? 2 : 1).Select(_ => (Literal)Next(random, obj, author, on, log).ToLiteral())]);
            var payload = Literal.Map.Of(("action", "seal"), ("salt", ContentHash.Of(BitConverter.GetBytes(step)).ToString()));
            payload = random.Next(8) == 0 ? payload : payload.With("change", change);
            var entry = Entry.Make(BoundSignature.Sign(payload, author.Signing, obj.Scope, obj.TypeId, on), on);
            string? refusal = replica.Admit(entry) is Judgement.Refused(var why) ? why.Detail : null;
            Assert.True(oracle.Admits((Literal.Map)entry.Payload, on) == refusal is null, $"seed {seed}, step {step}: {refusal ?? "admitted"}, and not by the oracle: {payload["change"]}");
            if (refusal is not null) continue;
            oracle.Add(entry.Hash, (Literal.Map)entry.Payload, on);
            Assert.Equal((seed, step, null), (seed, step, oracle.Difference(obj)));
        }
        return replica.Log.Count;
    }

    private static AccessChange Next(Random random, PrivateObject obj, MemberSecret author, Position on, DagLog log)
    {
        var (person, link, right) = (People[random.Next(People.Length)], Links[random.Next(Links.Length)], (Right)random.Next(1, 4));
        int device = random.Next(Devices.Length);
        var least = (Right)Math.Min((int)right, (int)Right.Write);
        // Each device has a person, and now and then another one takes it for his.
        var card = Card.Create(random.Next(12) == 0 ? person : People[device % People.Length], Devices[device]);
        switch (random.Next(16))
        {
            case < 3: return new AccessChange.AddDevice(card);
            case < 6: return new AccessChange.GrantRight(person.Id, right);
            case < 8: return new AccessChange.Takes(person.Id, right);
            case 8: return new AccessChange.Strikes(DeviceRevocation.Create(card.Person.KeyId.ToString() == person.Id ? person : People[device % People.Length], Devices[device].Id));
            case 9 or 10: return new AccessChange.OpenLink(link.Signing.PublicKey, link.Boxes, least, 2, SignedStatement.Sign(AccessChange.OpeningStatement(obj.Id, least, 2), AccessChange.OpeningProtocol, link.Signing));
            case 11: return new AccessChange.Closes(link.Id);
            case 12: return new AccessChange.UndoEntry(log.HashOf(random.Next(log.Count)));
            default:
                int own = Array.IndexOf(Devices, author);
                return new AccessChange.Joins(link.Id, own < 0 ? card : Card.Create(People[own % People.Length], author),
                    SignedStatement.Sign(AccessChange.JoinStatement(author.Id, obj.Id, on), AccessChange.JoinProtocol, link.Signing), least);
        }
    }

    private static MemberSecret[] Make(string name, int count) => [.. Enumerable.Range(0, count).Select(i => Member.SecretOf($"{name} {i}"))];
}
