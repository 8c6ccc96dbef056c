using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The history of a capability object that Ann has created.</summary>
internal class CapabilityHistory(Literal.Map create) : PublicHistory(create)
{
    public static readonly string[] Names = ["admin", "write"];

    public virtual ReplicatedCapabilities Capabilities => (ReplicatedCapabilities)Source.Object;

    /// <summary>Returns the payload that applies an operation to the capabilities.</summary>
    public virtual Literal.Map PayloadOf(Literal.Map operation) => operation;

    public IReadOnlyList<ContentHash> OriginsOf(string name, Position on) => Capabilities.View(VersionOf(on)).SurvivingOrigins(name);

    public override void RemoveHostileUsers()
    {
        foreach (var user in Cast.Hostile.Append(Cast.Newcomer).Where(user => !Latest.IsIdentity(user.Device.Id)))
            Decide(CapabilityPayloads.AddIdentity(user.Device.Signing.PublicKey));
        foreach (string name in Names)
        {
            if (!Latest.Exists(name)) Decide(CapabilityPayloads.CreateCap(name, CapabilityType.CreatorManager));
            foreach (var user in Cast.Hostile) Decide(CapabilityPayloads.Revoke(user.Device.Id, name, OriginsOf(name, Log.Frontier)));
        }
        Decide(CapabilityPayloads.Grant(Cast.Newcomer.Device.Id, "write", OriginsOf("write", Log.Frontier)));
    }

    public override void CheckAfterRemoval()
    {
        bool isBack = Cast.Hostile.Any(user => Names.Any(name => Latest.HasCapability(user.Device.Id, name)));
        Violation.Require(!isBack, Law.Removal, "a revoked user has a capability again");
        Violation.Require(Latest.HasCapability(Cast.Newcomer.Device.Id, "write"), Law.Progress, "revoked users have taken a later grant");
    }

    protected override Literal.Map Sign(Literal.Map operation, DagVersion at, SecretKey author) => Capabilities.Sign(operation, at, author);

    private CapabilityView Latest => Capabilities.View(Log.FrontierVersion);

    private void Decide(Literal.Map operation) => WriteHonestly(Cast.Ann, PayloadOf(operation));
}
