using Hhs.Actors.Objects;

namespace Hhs.Replicas;

/// <summary>
/// A command whose author has not seen some recent writes, such as saving a form that was open for an hour.
/// It is deliberately written as concurrent with those writes, instead of after them.
/// </summary>
/// <remarks>
/// Its operations follow all known entries except the unseen writes.
/// It is planned and written in the same call, so it cannot overwrite an entry that arrives in between.
/// A command that lists no unseen writes uses this only to plan its operations.
/// </remarks>
internal interface IConcurrentCommand : IObjectCommand
{
    /// <summary>
    /// Fills the lists with the operations to write and with the entries that the author has not seen. Returns the reason for a refusal, or null.
    /// </summary>
    Reject? Plan(ReplicatedObject target, DagVersion now, List<IObjectCommand> operations, List<ContentHash> unseenEntries);
}
