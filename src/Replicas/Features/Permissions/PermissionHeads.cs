using Hhs.Actors.Objects;
using Hhs.Model.Types.Capabilities;

namespace Hhs.Replicas;

/// <summary>Keeps the heads of a server's permissions few. Each <see cref="DeferredGrant"/> that a device uploads is a new head.</summary>
internal static class PermissionHeads
{
    /// <summary>Merges the heads with an entry without effect, if this peer is the only creator, and many of its grants are heads.</summary>
    /// <remarks>No ref-advance follows. On a restored server, it would be concurrent with the lost revocations, and would void saved writes.</remarks>
    public static void MergeIfMany(LocalObject local, SecretKey identity)
    {
        if (local.Replica.Object is not ReplicatedCapabilities { Type.IsOurs: true, Create.Creators.Count: 1 } caps) return;
        var heads = local.Replica.Log.FrontierVersion.Tips;
        if (heads.Length <= GrantsMax || !caps.IsCreator($"{identity.KeyId}")) return;
        if (heads.ToArray().Count(caps.Simple.IsDetachedGrant) > GrantsMax) local.Write([new CapabilityMessages.AddIdentity(identity.PublicKey)], identity);
    }

    /// <summary>The number of grants that may stay heads.</summary>
    public const int GrantsMax = 16;
}
