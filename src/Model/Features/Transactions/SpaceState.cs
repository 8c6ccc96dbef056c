using System.Collections.Immutable;
using Hhs.Model.Types.Members;

namespace Hhs.Model.Types.Space;

/// <summary>The state of a space after a settled order of entries. It is immutable, and shares unchanged parts with earlier states.</summary>
/// <param name="Members">The members' states, by the numbers of their <c>member</c> entries.</param>
/// <param name="Places">The positions of those <c>member</c> entries in the order.</param>
/// <param name="Open">The transactions that are neither live nor resolved, by entry number, with their positions in the order.</param>
/// <param name="Closed">The transactions that are not live and have been resolved.</param>
/// <param name="Others">The other entries that are not live.</param>
internal sealed record SpaceState(
    ImmutableDictionary<int, MemberState> Members,
    ImmutableDictionary<int, int> Places,
    ImmutableDictionary<int, int> Open,
    ImmutableHashSet<int> Closed,
    ImmutableHashSet<int> Others)
{
    public static readonly SpaceState Empty =
        new(ImmutableDictionary<int, MemberState>.Empty, ImmutableDictionary<int, int>.Empty, ImmutableDictionary<int, int>.Empty, [], []);

    /// <summary>Every entry that is not live.</summary>
    public IEnumerable<int> NotLive => Open.Keys.Concat(Closed).Concat(Others);
}
