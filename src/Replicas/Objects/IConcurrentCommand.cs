using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Types;

namespace Hhs.Actors.Objects;

/// <summary>
/// A command that is concurrent with some writes on purpose, because its author has not seen them, as with a form that was open for an hour.
/// </summary>
/// <remarks>
/// Its operations are based on all other known entries.
/// It is planned and written in the same call, so it cannot overwrite an entry that arrives in between.
/// </remarks>
internal interface IConcurrentCommand : IObjectCommand
{
    /// <summary>
    /// Fills the lists with the operations to write and with the entries that the author has not seen. Returns the reason for a refusal, or null.
    /// </summary>
    Reject? Plan(ReplicatedObject target, DagVersion now, List<IObjectCommand> operations, List<ContentHash> unseenEntries);
}
