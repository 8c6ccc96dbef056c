using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>A form of changes whose slow reader may get several changes as one, because it reports the state of items or only a signal.</summary>
/// <remarks>All other streams promise every single change.</remarks>
internal interface IMergeableDelta : IObjectDelta
{
    /// <summary>The delta that this one wraps, which must be mergeable too. Null for none.</summary>
    IObjectDelta? Inner => null;
}
