using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Fuzz.Tests.Generator;

/// <summary>The history of an unencrypted object with permissions: a capability object, a space, or an object that another one guards.</summary>
internal abstract class PublicHistory(Literal.Map create, History? permissions = null) : History(create, permissions)
{
    public bool Write(MemberSecret author, Position on, Literal.Map operation) =>
        Offer(Sign(operation, VersionOf(on), author.Signing), on);

    /// <summary>Writes on the latest version, which must succeed.</summary>
    protected void WriteHonestly(Cast.User user, Literal.Map operation) =>
        Violation.Require(Write(user.Device, Log.Frontier, operation), Law.Progress, $"an honest {operation.Text("action")} is refused");

    protected abstract Literal.Map Sign(Literal.Map operation, DagVersion at, SecretKey author);
}
