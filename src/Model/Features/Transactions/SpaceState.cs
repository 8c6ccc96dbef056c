using System.Collections.Immutable;
using Hhs.Model.Types.Members;

namespace Hhs.Model;

/// <summary>The state of a space after a sequence of entries was applied. It is immutable, and shares unchanged parts with earlier states.</summary>
/// <param name="Members">The state of each object in the space, by the number of the entry that added the object.</param>
/// <param name="Places">The position of each of those entries in the sequence.</param>
/// <param name="Open">The rolled-back transactions that nobody has retried or dismissed, by entry number, with their positions in the sequence.</param>
/// <param name="Closed">The rolled-back transactions that were retried or dismissed.</param>
/// <param name="Others">The rolled-back entries that are not transactions.</param>
internal record SpaceState(
    ImmutableDictionary<int, MemberState> Members,
    ImmutableDictionary<int, int> Places,
    ImmutableDictionary<int, int> Open,
    ImmutableHashSet<int> Closed,
    ImmutableHashSet<int> Others)
{
    public static readonly SpaceState Empty =
        new(ImmutableDictionary<int, MemberState>.Empty, ImmutableDictionary<int, int>.Empty, ImmutableDictionary<int, int>.Empty, [], []);

    /// <summary>The rolled-back writes of authors who had lost the right to them, each with the key id of the signing device. No verdict reads it.</summary>
    public ImmutableDictionary<int, string> Unauthorized { get; init; } = ImmutableDictionary<int, string>.Empty;

    public SpaceState WithUnauthorized(int entry, string device) => this with { Unauthorized = Unauthorized.SetItem(entry, device) };

    /// <summary>The numbers of all rolled-back entries.</summary>
    public IEnumerable<int> NotLive => Open.Keys.Concat(Closed).Concat(Others);
}
