using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Settling;
using Hhs.Model.Tests.Types;
using Hhs.Model.Types.Space;

namespace Hhs.Groups.Tests.Migrations;

/// <summary>A device with its copy of a space with rules. The product writes no such entries, so it does that itself.</summary>
internal sealed class RuledDevice
{
    private readonly MemberSecret _secret;
    private readonly Random _random;
    private readonly DecryptedContents _contents;
    private readonly PrivateWriter _writer;

    public RuledDevice(MemberSecret person, MemberSecret secret, Literal.Map create, int seed)
    {
        (Person, _secret, _random, Replica) = (person, secret, new(seed), MemoryReplica.Of(create, RuledTown.Types));
        var keys = new Keyring(Outer, secret);
        _contents = new(Outer, keys) { WritingDevice = () => secret.Id };
        _writer = new(Outer, new(Outer, keys, () => _contents), new(Outer, keys, secret), secret);
    }

    public MemberSecret Person { get; }

    public MemoryReplica Replica { get; }

    public string Id => _secret.Id;

    public string Me => Person.Id;

    public Card Card => Card.Create(Person, _secret);

    public Position Heads => Replica.Log.Frontier;

    public PrivateObject Outer => (PrivateObject)Replica.Replica.Object!;

    public RetiredSpace Space
    {
        get
        {
            _contents.CatchUp();
            return (RetiredSpace)GroupSpace.Of(_contents.Object)!;
        }
    }

    public DagVersion Version => Space.Space.Scope.Log.FrontierVersion;

    public Settlement Settled => Space.Space.Settle(Version);

    /// <summary>The number of writes that are not final.</summary>
    public int Unsealed => Space.Space.Scope.Log.EntriesBetween(Settled.FinalVersion, Version).Count(Space.IsWrite);

    public Literal.Map? Item(string map, string key) => Space.MapAt(map, Version)![key];

    /// <summary>Returns "live", "ignored" for an entry that is not in the decrypted log, or the reason.</summary>
    public string VerdictOf(ContentHash entry) => Settled.VerdictOf(entry) is not { } verdict ? "ignored" : verdict.Reason switch
    {
        null => "live",
        SettledReason.RuleFails broken => broken.Reason,
        var other => other.GetType().Name,
    };

    public ContentHash Transact(params (string Map, Literal.Map Operation)[] operations) => Write(SpacePayloads.Transact([], operations, isReviewed: true));

    public ContentHash Seal() => Write(SpacePayloads.Seal);

    /// <summary>Writes contents on the given heads, or on the latest. Of several tries, it keeps the entry that ranks first.</summary>
    public ContentHash Write(Literal.Map contents, Position? on = null, int tries = 1)
    {
        _contents.CatchUp();
        on ??= Heads;
        Assert.True(Replica.Log.TryVersion(on, out var at));
        var (payload, isSaid) = Enumerable.Range(0, tries).Select(_ => _writer.Write(contents, [], at, Salt()))
            .MinBy(each => Rank.Of(0, Outer.Id, Entry.Make(each.Payload, on).Hash));
        Assert.True(isSaid);
        return Replica.Append(payload, on);
    }

    /// <summary>Changes members or invitations, and then distributes keys.</summary>
    public ContentHash Decide(params AccessChange[] changes)
    {
        _contents.CatchUp();
        var entry = Replica.Append(_writer.Write(null, changes, Replica.Log.FrontierVersion, Salt()).Payload);
        DistributeKeys();
        return entry;
    }

    public void DistributeKeys()
    {
        _contents.CatchUp();
        while (_writer.ShouldDistributeKeys(Replica.Log.FrontierVersion)) Replica.Append(_writer.Write(null, [], Replica.Log.FrontierVersion, Salt()).Payload);
    }

    public ContentHash Open(MemberSecret link) => Decide(new AccessChange.OpenLink(link.Signing.PublicKey, link.Boxes, Right.Write, 2,
        SignedStatement.Sign(AccessChange.OpeningStatement(Outer.Id, Right.Write, 2), AccessChange.OpeningProtocol, link.Signing)));

    public ContentHash Join(MemberSecret link, MemberSecret? asPerson = null)
    {
        var proof = SignedStatement.Sign(AccessChange.JoinStatement(Id, Outer.Id, Heads), AccessChange.JoinProtocol, link.Signing);
        var join = new AccessChange.Joins(link.Id, Card.Create(asPerson ?? Person, _secret), proof, Right.Write);
        return Replica.Append(_writer.Write(null, [join], Replica.Log.FrontierVersion, Salt()).Payload);
    }

    /// <summary>Receives the entries of other devices. It settles after each, as a device with an open view does.</summary>
    public void Hear(params RuledDevice[] others)
    {
        foreach (var other in others)
        {
            var log = other.Replica.Log;
            foreach (int entry in Enumerable.Range(0, log.Count).Where(entry => !Replica.Log.Contains(log.HashOf(entry))))
            {
                Replica.Append(other.Replica.PayloadOf(log.HashOf(entry)), log.HeaderOf(entry).PrevEntryHashes);
                if (Space is not null) _ = Settled;
            }
        }
    }

    /// <summary>Returns the settlement that this device computes after a restart.</summary>
    public Settlement Reload()
    {
        var space = (ReplicatedSpace)new DecryptedContents(Outer, new(Outer, _secret)).Object!;
        return space.Settle(space.Scope.Log.FrontierVersion);
    }

    private byte[] Salt()
    {
        byte[] salt = new byte[32];
        _random.NextBytes(salt);
        return salt;
    }
}
