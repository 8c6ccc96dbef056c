using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Protocols.Tests.Sync;

namespace Hhs.Simulation.Tests.Peers.Roles;

/// <summary>Somebody whom the team has let into its private object, and sends away again. He writes on, on what was there when he still might, and tells each peer of another part.</summary>
internal abstract class Insider : HostilePeer
{
    private IReadOnlyList<Entry>? _said;
    private int _count;

    protected Insider(PeerWorld world, string name, int seed, Team team) : base(world, name, seed, team)
    {
        Diary = team.Diary!;
        (Device, Person, Accomplice) = (new(Key), SecretOf(seed + 1), SecretOf(seed + 2));
        Diary.Hostile.AddRange([Device, Person, Accomplice]);
    }

    /// <summary>His device.</summary>
    protected MemberSecret Device { get; }

    protected MemberSecret Person { get; }

    /// <summary>Another one of his devices, or of somebody whom he would like to be there.</summary>
    protected MemberSecret Accomplice { get; }

    /// <summary>The private object that the team had when this peer came.</summary>
    protected Diary Diary { get; }

    protected override IEnumerable<ContentHash> Objects => [Diary.Id];

    protected override double TurnMs => World.IsCalm ? 5000 : 700;

    public override void Enter()
    {
        LetIn();
        World.World.After(World.World.Between(3_000, 12_000), SendAway);
        base.Enter();
    }

    protected virtual void LetIn() => Diary.LetIn(Card.Create(Person, Device), Right.Write);

    protected virtual void SendAway() => Diary.SendAway(Person);

    protected override void Act()
    {
        _said = null;
        base.Act();
    }

    protected override void Speak(Line line)
    {
        if (line.Object != Diary.Id || _count > CountMax || Peek(line.Object) is not { Object: PrivateObject obj } replica) return;
        if (_said is null) _count += (_said = [.. Write(obj, replica.Log).Select(said => Operations.Entry(replica, said.Payload, replica.Log.PositionOf(said.On)))]).Count;
        if (_said.Count > 0 && Random.Next(4) > 0) line.Say(News(Position.Of([.. _said.Select(entry => entry.Hash)]), _said));
    }

    /// <summary>What he writes now, and on which versions.</summary>
    protected abstract IEnumerable<(Literal.Map Payload, DagVersion On)> Write(PrivateObject obj, DagLog log);

    /// <summary>A version that he has seen, or says that he has.</summary>
    protected DagVersion Earlier(DagLog log) => Random.Next(4) == 0 ? log.FrontierVersion : log.VersionOf(Random.Next(log.Count));

    /// <summary>A content as programs write it; nothing where he reads nothing.</summary>
    protected IEnumerable<(Literal.Map, DagVersion)> Content(PrivateObject obj, MemberSecret by, DagVersion on) =>
        PrivateOperations.Said(obj, by, on, Random) is { } said ? [(said, on)] : [];

    /// <summary>The note that the object goes on as one that nobody has; nothing where the author reads nothing.</summary>
    protected IEnumerable<(Literal.Map, DagVersion)> Note(PrivateObject obj, MemberSecret by, DagVersion on) =>
        PrivateOperations.SideOf(obj, by) is var side && side.At(on) is not null ? [(side.Move(Invented(), () => on).First(), on)] : [];

    protected (Literal.Map, DagVersion) Decision(PrivateObject obj, MemberSecret by, DagVersion on, params IReadOnlyList<AccessChange> changes) =>
        (PrivateOperations.SideOf(obj, by).Entries(null, changes, () => on).First(), on);

    /// <summary>An entry as no program writes it.</summary>
    protected (Literal.Map, DagVersion) Forgery(PrivateObject obj, DagVersion on, params (string Key, Literal Value)[] parts) => Forgery(obj, ContentHash.Parse(PrivateOperations.Name(Random)), on, parts);

    /// <summary>The same with a salt of his choice.</summary>
    protected (Literal.Map, DagVersion) Forgery(PrivateObject obj, ContentHash salt, DagVersion on, params (string Key, Literal Value)[] parts) =>
        (BoundSignature.Sign(Literal.Map.Of([("action", "seal"), ("salt", salt.ToString()), .. parts]), Device.Signing, obj.Scope, obj.TypeId, obj.Scope.Log.PositionOf(on)), on);

    protected static MemberSecret SecretOf(int seed) => new(SecretKey.Generate(new SeededRandom(seed)));

    private const int CountMax = 40;
}
