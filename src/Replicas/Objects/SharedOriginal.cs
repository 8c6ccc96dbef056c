namespace Hhs.Actors.Objects;

/// <summary>The release of the TypeScript implementation that an object is compatible with.</summary>
/// <param name="Version">The release's name, as in <see cref="OriginalVersion"/>. Null if the TypeScript implementation cannot read the object.</param>
public sealed record SharedOriginal(string? Version)
{
    /// <summary>Queries an object's <see cref="SharedOriginal"/>.</summary>
    internal sealed record Get : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) =>
            new SharedOriginal(target.Scope.Rules == RuleSet.Native ? null : target.Scope.Rules.Name);
    }
}
