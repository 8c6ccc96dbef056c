using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;
using Hhs.Model.Tests.Contracts;
using Hhs.Model.Tests.States.Oracle;
using Hhs.Model.Tests.Types.Capabilities;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;
using Hhs.Protocols.Sync;
using Hhs.Protocols.Tests.Parts;

namespace Hhs.Simulation.Tests.Parts;

/// <summary>A whole node of an object of a real type.</summary>
internal sealed class ObjectNode(World world, string name, int seed, Entry create, TestAuthority? authority) : WholeNode(world, name, seed, SyncSettings.Default)
{
    protected override bool TakesAll => true;

    /// <summary>The object as it is here.</summary>
    public ReplicatedObject Object => Copy.Object;

    public override void Start()
    {
        if (Replica.Count == 0) Replica.Add(create.Header, create.Payload);
        base.Start();
    }

    protected override ModelCopy Open() => new(Replica, TypeRegistry.BuiltIn, authority);

    /// <summary>Does something that the type allows there, now and then beside what is newest; with an authority rights change meanwhile.</summary>
    public void Change(int count)
    {
        for (; count > 0; count--)
        {
            var (obj, log) = (Object, Object.Scope.Log);
            var tips = log.FrontierVersion.Tips;
            var at = tips.Length > 1 && World.Random.Next(3) > 0 ? log.VersionOf(tips[World.Random.Next(tips.Length)]) : log.FrontierVersion;
            var operation = RandomOperations.Next(obj, at, World.Random).With("nonce", $"{World.Random.Next()}");
            if (obj.Check(((GuardedObject)obj).Sign(operation, at, CapabilityScript.Creator), at) != Verdict.Valid) continue;
            Literal.Map payload = authority?.Sign(obj, operation, at, World.Random) ?? operation;
            var position = log.PositionOf(at);
            if (!Replica.Contains(new Header(CanonicalJson.Hash(payload), position).Hash)) Admitted([Replica.Write(payload, position).Hash]);
        }
    }
}
