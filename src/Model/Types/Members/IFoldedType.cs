namespace Hhs.Model.Types.Members;

/// <summary>A data type that represents its objects inside a space as immutable states, which can be cached and shared.</summary>
/// <remarks>
/// Types without this interface work in a space too. For them, <see cref="ReplayedState"/> replays all operations of an object whenever their order changes.
/// </remarks>
public interface IFoldedType : IReplicatedType
{
    /// <summary>
    /// Returns the initial state of an object (member) that is added to a space.
    /// Returns null if this object has no immutable state, and must be computed by replaying its operations instead.
    /// </summary>
    /// <param name="create">The member's create payload, which has passed <see cref="IReplicatedType.CheckCreate"/>.</param>
    /// <param name="id">The member's id.</param>
    /// <param name="entry">The number of the entry that added the member.</param>
    MemberState? Start(Literal.Map create, ContentHash id, int entry);
}
