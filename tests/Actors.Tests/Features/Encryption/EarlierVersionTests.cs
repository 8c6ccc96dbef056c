using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Text;
using Hhs.Replicas;

namespace Hhs.Actors.Tests.Private;

/// <summary>Somebody writes in a private text as his page shows it, while people come and go.</summary>
public sealed class EarlierVersionTests
{
    private readonly Writer _ann, _bob, _carol, _dave;

    public EarlierVersionTests()
    {
        var owner = SecretKey.Generate(SystemRandom.Instance);
        var create = Entry.Make(new DeviceUser(new MemoryJournal(), owner).Seal(TextPayloads.Create("notes")), Position.Empty);
        _ann = new(create, owner);
        (_bob, _carol, _dave) = (Other(), Other(), Other());
        foreach (var other in (Writer[])[_bob, _carol, _dave]) _ann.Write(new MemberMessages.LetIn(other.Card, other == _bob ? Right.Write : Right.Manage));

        Writer Other() => new(create, SecretKey.Generate(SystemRandom.Instance));
        _ann.Write(new TextMessages.Insert(0, "Dear diary"));
    }

    [Fact]
    public void A_write_at_an_earlier_version_does_not_make_another_device_give_the_new_encryption_key_to_a_removed_user()
    {
        _carol.Hear(_ann.Log);
        _dave.Hear(_ann.Log);
        var shown = _ann.Object.Replica.Log.Frontier;
        int before = _ann.Log.Length;
        _carol.Write(new MemberMessages.Decide(new AccessChange.Takes(_bob.Person, Right.Read)));
        _ann.Hear(_carol.Log.Take(before + 1));   // and not of the new key
        _ann.Write(new ObjectMessages.At(shown, new TextMessages.Insert(0, "zebras. ")));

        // Somebody between them keeps the removal back, with all that rests on it.
        _dave.Hear(_ann.Log.Where(entry => entry.Hash != _carol.Log[before].Hash));
        _dave.Write(new TextMessages.Insert(10, "!"));
        _dave.Write(new LinkMessages.Tend());
        _bob.Hear(_dave.Log);
        _bob.Hear(_ann.Log);
        Assert.Equal("Dear diary!", _bob.Text);
        _dave.Hear(_ann.Log);
        Assert.Equal("zebras. Dear diary!", _dave.Text);
    }

    /// <summary>Somebody with a copy.</summary>
    private sealed class Writer
    {
        private readonly SecretKey _identity;

        public Writer(Entry create, SecretKey identity)
        {
            var journal = new MemoryJournal();
            var payloads = new PayloadStore(create.Hash, journal, 1 << 20);
            (_identity, Card) = (identity, new DeviceUser(journal, identity).GetOrCreate().Card);
            Object = new(ReplicaStorage.Load(create.Hash, journal, payloads, TypeRegistry.BuiltIn, NoForeignObjects.Instance, SystemRandom.Instance), payloads) { ReadsUnstored = true, DecryptionKey = identity };
            Object.Import([create]);
        }

        public LocalObject Object { get; }

        public Card Card { get; }

        public string Person => Card.Person.KeyId.ToString();

        public Entry[] Log => [.. Object.ReadLog(new ObjectProtocol.GetLog(0, 1_000)).Entries];

        public string Text => Object.ContentsAt(Object.Replica.Log.FrontierVersion) is var (said, at) ? ((ReplicatedText)said).View(at).Text : "(shut)";

        public void Write(IObjectCommand command) => Assert.Null(Object.Write([command], _identity).Refused);

        public void Hear(IEnumerable<Entry> entries)
        {
            foreach (var entry in entries) Object.Import([entry]);
        }
    }
}
