using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>A command whose author has not seen some writes: its operations are concurrent with those, and stand on all else that is known.</summary>
/// <remarks>It is planned and written in one turn, so it overrides nothing that came meanwhile.</remarks>
internal interface IConcurrentCommand : IObjectCommand
{
    /// <summary>Adds the operations and the unseen writes to the lists; answers the reason if it is refused.</summary>
    Reject? Plan(ReplicatedObject target, DagVersion now, List<IObjectCommand> operations, List<ContentHash> unseen);
}
