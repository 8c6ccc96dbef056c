namespace Hhs.Model.Types.Members;

/// <summary>A type that provides immutable states for its members in a space, so that the states can be cached and shared.</summary>
/// <remarks>Other types work as members too. <see cref="ReplayedState"/> rebuilds such a member whenever the order of its operations changes.</remarks>
public interface IFoldedType : IReplicatedType
{
    /// <summary>Returns the initial state of a new member, or null if this member must be replayed instead.</summary>
    /// <param name="create">The member's create payload, which has passed <see cref="IReplicatedType.CheckCreate"/>.</param>
    /// <param name="id">The member's id.</param>
    /// <param name="entry">The number of the entry that added the member.</param>
    MemberState? Start(Literal.Map create, ContentHash id, int entry);
}
