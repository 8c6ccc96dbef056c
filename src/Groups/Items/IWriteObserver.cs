using Hhs.Model.Settling;

namespace Hhs.Groups;

/// <summary>Receives the changes of a group's final items, its pending writes and its review.</summary>
internal interface IWriteObserver
{
    /// <summary>The final items were replaced, by a start, a base or a takeover. The pending writes and the review stay.</summary>
    void Reset(GroupItems final);

    /// <summary>A write of the outbox, or an unsealed write of a peer, follows the other pending writes.</summary>
    void AddPending(GroupWrite write);

    /// <summary>A pending write was dropped without a verdict. It may be added again.</summary>
    void RemovePending(ContentHash id);

    /// <summary>The next write of the final order was judged. It may have been pending, perhaps with another author.</summary>
    void AddFinal(GroupWrite write, SettledVerdict verdict, GroupItems after);

    /// <summary>An own write is finally not in effect, and is no longer pending. The call follows its <see cref="AddFinal"/>, if it has one.</summary>
    /// <remarks>For a write that is in the review, it replaces the reason.</remarks>
    void AddToReview(GroupWrite write, SettledReason reason);

    void RemoveFromReview(ContentHash id);
}
