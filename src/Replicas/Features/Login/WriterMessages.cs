using Hhs.Actors.Objects;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Capabilities;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>Queries about a writer's key in an app with a login. Each returns a <see cref="bool"/>.</summary>
internal static class WriterMessages
{
    /// <summary>A query for whether a key may write, according to the permissions applied to the object. Without permissions, every key may write.</summary>
    public sealed record MayWrite(KeyId Key) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) => target switch
        {
            GuardedObject { Authority: { } authority } =>
                authority.HoldsCondition(Literal.Map.Of(("keyId", $"{Key}"), ("capability", Permission)))!.Evaluate(at, at) is ConditionOutcome.Holds,
            ReplicatedSpace { Capabilities: { } permissions } => permissions.View(at).HasCapability($"{Key}", Permission),
            _ => true,
        };
    }

    /// <summary>A query for whether a key is enrolled in a permissions object, or in the permissions of a space.</summary>
    public sealed record IsEnrolled(KeyId Key) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) =>
            ((target as ReplicatedSpace)?.Capabilities ?? (ReplicatedCapabilities)target).View(at).IsIdentity($"{Key}");
    }

    /// <summary>A query for whether a key has lost the permission: in a permissions object, in a space, or in the permissions applied to an object.</summary>
    public sealed record IsRetired(KeyId Key) : IObjectQuery
    {
        public object Answer(ReplicatedObject target, DagVersion at) => target switch
        {
            GuardedObject { Authority: { } authority } => authority.HasAppliedRevoke($"{Key}", Permission, at) && !(bool)new MayWrite(Key).Answer(target, at),
            ReplicatedCapabilities caps => IsRevokedIn(caps, at),
            ReplicatedSpace { Capabilities: { } caps } => IsRevokedIn(caps, at),
            _ => false,
        };

        // An enrollment proves nothing here, because a device can upload it ahead of its grant, or after the revoke.
        private bool IsRevokedIn(ReplicatedCapabilities caps, DagVersion at) =>
            caps.Index.RevokesOf(PairOf(Key)).Any(revoke => caps.Scope.Log.Includes(at, revoke)) && !caps.View(at).HasCapability($"{Key}", Permission);
    }

    /// <summary>Returns true if the tags of a permissions object's entry show a revoke of a key.</summary>
    public static bool IsRevokeOf(KeyId key, IReadOnlyList<Tag> tags) =>
        tags.Any(tag => tag.Key == CapabilityTags.Barrier) && tags.Contains(new Tag(CapabilityTags.Grants, PairOf(key)));

    private static string PairOf(KeyId key) => ReplicatedCapabilities.PairOf($"{key}", Permission);

    public const string Permission = "write";
}
