using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>The release of the TypeScript version that an object is compatible with.</summary>
/// <param name="Version">The release's name, as in <see cref="OriginalVersion"/>. Null if the TypeScript version cannot read the object.</param>
/// <param name="IsAssumed">
/// True if the log does not determine the release yet. <see cref="Node.ObjectHandle.ShareWithOriginalAsync"/> can then choose another.
/// </param>
public sealed record SharedOriginal(string? Version, bool IsAssumed)
{
    /// <summary>Queries the <see cref="SharedOriginal"/> of an object. Older nodes of a cluster refuse this query.</summary>
    internal sealed record Get : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) =>
            target.Scope.Rules == RuleSet.Native
                ? new SharedOriginal(null, false)
                : new SharedOriginal(target.Scope.Rules.Name, !target.Scope.IsRuleSetDecided);
    }
}
