using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>A command that is written as several operations if it exceeds the limits of one.</summary>
/// <remarks>It is split and written in the same call, so no other write gets between its operations.</remarks>
internal interface ISplittableCommand : IObjectCommand
{
    /// <summary>Returns operations of at most <paramref name="bytesMax"/> bytes each. Fewer than two mean that the command cannot be split.</summary>
    IReadOnlyList<IObjectCommand> Split(ReplicatedObject target, DagVersion at, int bytesMax);
}
