using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Record;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The history of a record whose permissions are in a capability object. That object's history ends with the revocations.</summary>
internal sealed class GuardedHistory(Literal.Map create, History permissions) : PublicHistory(create, permissions)
{
    private int _firstBackDated;

    /// <summary>Returns the operation that applies a version of the permissions.</summary>
    public Literal.Map Advance(DagVersion to) => CapabilityPayloads.RefAdvance(Permissions!.Source.Object.Id, Permissions.Log.PositionOf(to));

    public override void RemoveHostileUsers()
    {
        WriteHonestly(Cast.Ann, Advance(Permissions!.Log.FrontierVersion));
        _firstBackDated = Log.Count;
    }

    public override void CheckAfterRemoval()
    {
        WriteHonestly(Cast.Newcomer, RecordPayloads.Set(("honest", 1)));
        var counts = Record.Counts(Log.FrontierVersion)!;
        int honest = Log.Count - 1;
        var backDated = Enumerable.Range(_firstBackDated, honest - _firstBackDated).Where(IsWrite);
        Violation.Require(!backDated.Any(counts), Law.Removal, "a back-dated write of a revoked user counts");
        Violation.Require(counts(honest), Law.Progress, "an honest write does not count");
    }

    protected override Literal.Map Sign(Literal.Map operation, DagVersion at, SecretKey author) => Record.Sign(operation, at, author);

    private GuardedObject Record => (GuardedObject)Source.Object;

    private bool IsWrite(int entry) => Record.Scope.PayloadOf(entry).Text("action") != ObjectAuthority.RefAdvance;
}
