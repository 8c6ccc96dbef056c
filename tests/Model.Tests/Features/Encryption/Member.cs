using System.Text;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Text;

namespace Hhs.Model.Tests.Types.Sealed;

/// <summary>A device of somebody, with its copy of a private text.</summary>
internal sealed class Member
{
    private readonly Random _random;
    private readonly MemberSecret _secret;
    private KeyRotation? _lasting;

    /// <summary>A device with a copy of an object; of a relay, which has no card, as well.</summary>
    public Member(string name, MemberSecret person, Literal.Map create, MemberSecret? secret = null)
    {
        (Person, _secret, _random) = (person, secret ?? SecretOf(name), new Random(name.Length));
        Card = Card.Create(person, _secret);
        Replica = MemoryReplica.Of(create);
        Open();
    }

    public MemberSecret Person { get; }

    public Card Card { get; }

    public string Id => _secret.Id;

    public MemoryReplica Replica { get; }

    public DecryptedContents Contents { get; private set; } = null!;

    public PrivateObject Outer => (PrivateObject)Replica.Replica.Object!;

    public string Text
    {
        get
        {
            Contents.CatchUp();
            return Contents.Object is ReplicatedText text ? text.View(Contents.At(Replica.Log.FrontierVersion)).Text : "(shut)";
        }
    }

    /// <summary>Told of each entry that is written here: its payload, its predecessors, and why it is refused.</summary>
    public Action<Entry, string?>? Written { get; init; }

    /// <summary>Whether a keeper that has followed the log is compared with a new one, as entries come.</summary>
    public bool ComparesKeepers { get; init; }

    /// <summary>A secret that follows from a name.</summary>
    public static MemberSecret SecretOf(string name) => new(SecretKey.FromSeed(ContentHash.Of(Encoding.UTF8.GetBytes(name)).ToBytes()));

    /// <summary>A text that one person's device makes.</summary>
    public static (Literal.Map Create, Member First) Begin(string device, MemberSecret person, params MemberSecret[] others)
    {
        var secret = SecretOf(device);
        var create = PrivateWriter.Create(TextPayloads.Create("notes"), secret, [.. others.Prepend(person).Select(Owner.Create)], Card.Create(person, secret),
            new byte[32]);
        return (create, new(device, person, create));
    }

    /// <summary>Types at the end; null, or why that is refused.</summary>
    public string? Say(string text, params AccessChange[] changes)
    {
        Contents.CatchUp();
        var inner = (ReplicatedText)Contents.Object!;
        return Write(at => TextPayloads.Insert(inner.View(Contents.At(at)), inner.View(Contents.At(at)).Count, text), changes);
    }

    /// <summary>Changes who may do what; null, or why that is refused.</summary>
    public string? Decide(params AccessChange[] changes) => Write(null, changes);

    /// <summary>Opening of a link by this device.</summary>
    public AccessChange.OpenLink Opening(MemberSecret link, Right right) =>
        new(link.Signing.PublicKey, link.Boxes, right, 2, SignedStatement.Sign(AccessChange.OpeningStatement(Outer.Id, right, 2), AccessChange.OpeningProtocol, link.Signing));

    /// <summary>Coming of this device by a link.</summary>
    public AccessChange.Joins Joining(MemberSecret link, Right right) =>
        new(link.Id, Card, SignedStatement.Sign(AccessChange.JoinStatement(Id, Outer.Id, Replica.Log.Frontier), AccessChange.JoinProtocol, link.Signing), right);

    /// <summary>Has all that another one has.</summary>
    public void Hear(params Member[] others)
    {
        foreach (var other in others)
        {
            for (int i = 1; i < other.Replica.Log.Count; i++)
            {
                var entry = Entry.Make(other.Replica.PayloadOf(other.Replica.Log.HashOf(i)), other.Replica.Log.HeaderOf(i).PrevEntryHashes);
                Assert.True(Replica.Admit(entry) is Judgement.Admitted or Judgement.Known);
                if (ComparesKeepers && i % 3 != 0) CompareKeepers();
            }
        }
    }

    /// <summary>Has the first entries of another one.</summary>
    public void HearFirst(int count, Member other)
    {
        for (int i = 1; i < count; i++) Admit(other.Replica.PayloadOf(other.Replica.Log.HashOf(i)), other.Replica.Log.HeaderOf(i).PrevEntryHashes);
    }

    /// <summary>Writes an entry as nobody's program does.</summary>
    public string? Forge(Position on, params (string Key, Literal Value)[] parts)
    {
        var payload = Literal.Map.Of([("action", "seal"), ("salt", ContentHash.Of(BitConverter.GetBytes(Replica.Log.Count)).ToString()), .. parts]);
        return Admit(BoundSignature.Sign(payload, _secret.Signing, Outer.Scope, Outer.TypeId, on), on);
    }

    /// <summary>Does what a member's node does by itself; answers how many entries that took.</summary>
    public int Tend(bool isOpened = false)
    {
        var keys = new Keyring(Outer, _secret);
        var contents = new DecryptedContents(Outer, keys);
        var keeper = new KeyRotation(Outer, keys, _secret);
        int before = Replica.Log.Count;
        var lazy = new LazyContents(Outer, keys, () => contents);
        if (isOpened) lazy.Read();
        foreach (var payload in new EncryptionMaintenance(Outer, lazy, keys, keeper, new(Outer, lazy, keeper, _secret), _secret).Entries(() => Replica.Log.FrontierVersion, Random))
            Assert.Null(Admit(payload, Replica.Log.Frontier));
        return Replica.Log.Count - before;
    }

    /// <summary>Takes a payload from elsewhere.</summary>
    public string? Admit(Literal.Map payload, Position on)
    {
        var entry = Entry.Make(payload, on);
        string? refusal = Replica.Admit(entry) is Judgement.Refused(var why) ? why.Detail : null;
        Written?.Invoke(entry, refusal);
        if (ComparesKeepers) CompareKeepers();
        return refusal;
    }

    /// <summary>A content that this member's key closes, whatever is in it.</summary>
    public (string, Literal) Content(ReadOnlySpan<byte> text)
    {
        var keys = new Keyring(Outer, _secret);
        keys.CatchUp();
        var epoch = keys.UncarriedEpochs.First();
        var salt = ContentHash.Of(BitConverter.GetBytes(Replica.Log.Count));
        return ("content", Literal.Map.Of(("epoch", epoch.ToString()), ("text", ContentCipher.Encrypt(text, keys.SeedOf(epoch)!, Outer.Id, Id, salt))));
    }

    private string? Write(Func<DagVersion, Literal.Map>? operation, AccessChange[] changes)
    {
        Contents.CatchUp();
        var keys = new Keyring(Outer, _secret);
        var writer = new PrivateWriter(Outer, new(Outer, keys, () => Contents), new(Outer, keys, _secret), _secret);
        int entries = 0;
        for (bool isSaid = false, isDecided = changes.Length > 0; !isSaid || (isDecided && writer.ShouldDistributeKeys(Replica.Log.FrontierVersion)); changes = [])
        {
            Assert.True(++entries < 10, "hands out keys on and on");
            var at = Replica.Log.FrontierVersion;
            (var payload, isSaid) = writer.Write(changes.Length > 0 ? null : operation?.Invoke(at), changes, at, Random());
            isSaid &= changes.Length == 0 || operation is null;
            if (Admit(payload, Replica.Log.PositionOf(at)) is { } refusal) return refusal;
        }
        return null;
    }

    private void CompareKeepers()
    {
        _lasting ??= new(Outer, new(Outer, _secret), _secret);
        Assert.Equal(Choice(new(Outer, new(Outer, _secret), _secret)), Choice(_lasting));

        string Choice(KeyRotation keeper)
        {
            var (epoch, missing) = keeper.At(Replica.Log.FrontierVersion);
            return $"{epoch}: {string.Join(' ', missing.Select(reader => reader.Id).Order())}";
        }
    }

    private byte[] Random()
    {
        var random = new byte[32];
        _random.NextBytes(random);
        return random;
    }

    private void Open() => Contents = new(Outer, new(Outer, _secret));
}
