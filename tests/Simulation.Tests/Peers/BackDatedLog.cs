using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Protocols.Tests.Sync;
using Hhs.Replicas;

namespace Hhs.Simulation.Tests.Peers;

/// <summary>Signs entries of a private object as a modified app would: on the version that the object has when this is created.</summary>
internal sealed class BackDatedLog(LocalObject local)
{
    private readonly PrivateObject _object = (PrivateObject)local.Replica.Object!;
    private readonly ContentHash _epoch = ((PrivateObject)local.Replica.Object!).EntryAt(0).Keys!.Epoch;
    private readonly Position _start = local.Replica.Log.Frontier;
    private int _count;

    public static MemberSecret SecretOf(int seed) => new(SecretKey.Generate(new SeededRandom(seed)));

    /// <summary>Returns a chain of contents that no key opens.</summary>
    public Entry[] Junk(MemberSecret by, int count, Entry? after = null, int bytes = JunkBytes)
    {
        var content = Literal.Map.Of(("epoch", $"{_epoch}"), ("text", new string('A', bytes)));
        return [.. Enumerable.Range(0, count).Select(_ => after = Sign(by, after, ("content", content)))];
    }

    public Entry Decide(MemberSecret by, AccessChange change, Entry? after = null) => Sign(by, after, ("change", new Literal.Array(change.ToLiteral())));

    public Entry Join(MemberSecret person, MemberSecret device, MemberSecret link, Entry? after = null)
    {
        string byLink = SignedStatement.Sign(AccessChange.JoinStatement(device.Id, _object.Id, On(after)), AccessChange.JoinProtocol, link.Signing);
        return Decide(device, new AccessChange.Joins(link.Id, Card.Create(person, device), byLink, Right.Write), after);
    }

    private Position On(Entry? after) => after is null ? _start : [after.Hash];

    private Entry Sign(MemberSecret by, Entry? after, (string, Literal) part)
    {
        var payload = Literal.Map.Of(("action", "seal"), ("salt", $"{ContentHash.Of(BitConverter.GetBytes(_count++))}"), part);
        return Entry.Make(BoundSignature.Sign(payload, by.Signing, _object.Scope, _object.TypeId, On(after)), On(after));
    }

    // Three contents of this size fit an allowance.
    private const int JunkBytes = 300_000;
}
