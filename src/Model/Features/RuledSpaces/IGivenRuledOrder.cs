using Hhs.Model.Types.Space;

namespace Hhs.Model.Types.Ruled;

/// <summary>The order and the authors of a space with rules that only presents a state, as a group's view does.</summary>
internal interface IGivenRuledOrder : IGivenOrder, IEntryAuthors
{
    /// <inheritdoc cref="ISpaceFormat.EntryAt"/>
    SpaceEntry EntryAt(int number);

    /// <inheritdoc cref="ReviewCache.ItemsSeenBy"/>
    ItemMap ItemsSeenBy(int entry, string map);
}
