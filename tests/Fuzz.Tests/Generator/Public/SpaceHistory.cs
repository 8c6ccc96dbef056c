using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Counter;
using Hhs.Model.Types.Space;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The history of a space without rules, which has capabilities and one counter. Ann seals it.</summary>
internal sealed class SpaceHistory(Literal.Map create) : CapabilityHistory(create)
{
    private string[] _finalVerdicts = [];

    public override ReplicatedCapabilities Capabilities => Space.Capabilities!;

    /// <summary>The id of the counter, which the first step adds.</summary>
    public string Counter => Accepted[Math.Min(1, Log.Count - 1)].Hash.ToString();

    public override Literal.Map PayloadOf(Literal.Map operation) => SpacePayloads.Op(SpacePayloads.Capabilities, operation);

    public override void RemoveHostileUsers()
    {
        base.RemoveHostileUsers();
        WriteHonestly(Cast.Ann, SpacePayloads.Seal);
        _finalVerdicts = [.. Outcome.VerdictsOf(Source)];
    }

    public override void CheckAfterRemoval()
    {
        base.CheckAfterRemoval();
        WriteHonestly(Cast.Newcomer, SpacePayloads.Op(Counter, CounterPayloads.Add(1)));
        WriteHonestly(Cast.Ann, SpacePayloads.Seal);
        Violation.Require(!_finalVerdicts.Except(Outcome.VerdictsOf(Source)).Any(), Law.Removal, "revoked users have changed a final verdict");
    }

    protected override Literal.Map Sign(Literal.Map operation, DagVersion at, SecretKey author) => Space.Sign(operation, at, author);

    private ReplicatedSpace Space => (ReplicatedSpace)Source.Object;
}
