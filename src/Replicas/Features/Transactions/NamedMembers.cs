using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Json;

namespace Hhs.Actors.Spaces;

/// <summary>Members of a space by their names. Of two with one name the first in the settled order counts.</summary>
internal sealed class NamedMembers(IReadOnlyList<SpaceMember> members)
{
    private readonly Dictionary<string, SpaceMember> _first =
        members.DistinctBy(member => member.Name, StringComparer.Ordinal).ToDictionary(member => member.Name, StringComparer.Ordinal);

    /// <summary>All members, also those that another of their name hides.</summary>
    public IReadOnlyList<SpaceMember> All => members;

    public static async Task<NamedMembers> OfAsync(SpaceHandle space, CancellationToken cancel) => new(await space.MembersAsync(cancel).ConfigureAwait(false));

    /// <summary>Adds members that are missing, and answers all members.</summary>
    /// <remarks>Only creators add them. Nodes that are apart would add two members of one name, and writes to the second would be hidden.</remarks>
    /// <param name="space">The space.</param>
    /// <param name="missing">The names and create payloads.</param>
    /// <param name="advice">The end of the refusal at other nodes.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">This node did not create the space: <see cref="NamedMemberMessages.NoCreator"/>.</exception>
    public async Task<NamedMembers> AddAsync(
        SpaceHandle space, IReadOnlyList<(string Name, Literal.Map Create)> missing, string advice, CancellationToken cancel)
    {
        await CatchUpAsync(space.Object, cancel).ConfigureAwait(false);
        while (true)
        {
            bool[] areThere = await Task.WhenAll(missing.Select(each => TryAddAsync(space.Object, new(each.Name, each.Create), cancel))).ConfigureAwait(false);
            if (areThere.Contains(false)) throw Lacking([.. missing.Where((_, i) => !areThere[i]).Select(member => member.Name)], advice);
            var now = await OfAsync(space, cancel).ConfigureAwait(false);
            missing = [.. missing.Where(member => !now.Has(member.Name))];
            if (missing.Count == 0) return now;
            await Task.Delay(BetweenLooks, cancel).ConfigureAwait(false);   // another call was first, and its member shows once it is stored
        }
    }

    public bool Has(string name) => _first.ContainsKey(name);

    /// <summary>The member with a name; null if there is none.</summary>
    /// <exception cref="HhsException">It is of another type.</exception>
    public TMember? Find<TMember>(string name) where TMember : SpaceMember => _first.GetValueOrDefault(name) switch
    {
        null => null,
        TMember fitting => fitting,
        var other => throw new HhsException(new(
            RejectCode.InvalidOperation, $"the space's member '{name}' is a {Reject.Excerpt(other.TypeId)}, not a {typeof(TMember).Name}: take another name")),
    };

    /// <summary>The counters whose names begin with a prefix, by the rest of their names.</summary>
    public Dictionary<string, CounterMember> CountersBelow(string prefix) => _first.Values.OfType<CounterMember>()
        .Where(counter => counter.Name.StartsWith(prefix, StringComparison.Ordinal))
        .ToDictionary(counter => counter.Name[prefix.Length..], StringComparer.Ordinal);

    // The members may be on their way, also to a creator that has lost its store. A peer that stalls costs ten seconds.
    private Task<bool> CatchUpAsync(ObjectHandle space, CancellationToken cancel)
    {
        bool mayJustHaveCome = space.Followed is not null && members.Count == 0;   // its peers are counted a moment after its first entry
        var alone = mayJustHaveCome ? PeersJoinWithin : TimeSpan.Zero;
        return new SyncWait(SyncGoal.WeHaveTheirs) { Patience = CatchUpWithin, PatienceAlone = alone, Settle = TimeSpan.Zero }.ForAsync(space, cancel);
    }

    private static async Task<bool> TryAddAsync(ObjectHandle space, NamedMemberMessages.AddOnce member, CancellationToken cancel)
    {
        try
        {
            await space.ApplyAsync(member, cancel).ConfigureAwait(false);
            return true;
        }
        catch (HhsException refused) when (refused.Why == NamedMemberMessages.IsThere || refused.Why == NamedMemberMessages.NoCreator)
        {
            return refused.Why == NamedMemberMessages.IsThere;
        }
    }

    private static HhsException Lacking(string[] names, string advice)
    {
        string shown = string.Join(", ", names.Take(NamesShown).Select(name => $"'{name}'"));
        string more = names.Length > NamesShown ? $" and {names.Length - NamesShown} more" : "";
        return new(NamedMemberMessages.NoCreator, $"the space lacks {shown}{more} here. Only the node that created it adds members: {advice}");
    }

    private const int NamesShown = 24;
    private static readonly TimeSpan PeersJoinWithin = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CatchUpWithin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(20);
}
