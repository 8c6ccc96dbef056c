namespace Hhs.Actors.Objects;

/// <summary>The release of the TypeScript implementation that an object is compatible with.</summary>
/// <param name="Version">The release's name, as in <see cref="OriginalVersion"/>. Null if the TypeScript implementation cannot read the object.</param>
/// <param name="IsAssumed">
/// True if the object's entries do not show the release yet. <see cref="Node.ObjectHandle.ShareWithOriginalAsync"/> can then choose another release.
/// </param>
public sealed record SharedOriginal(string? Version, bool IsAssumed)
{
    /// <summary>
    /// Queries which release of the TypeScript implementation an object is compatible with. Returns a <see cref="SharedOriginal"/>.
    /// </summary>
    internal sealed record Get : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) =>
            target.Scope.Rules == RuleSet.Native
                ? new SharedOriginal(null, false)
                : new SharedOriginal(target.Scope.Rules.Name, !target.Scope.IsRuleSetDecided);
    }
}
