using Hhs.Actors.Node;
using Hhs.Actors.Spaces;

namespace Hhs.Replicas;

/// <summary>
/// Looks up the members of a space by name. If two members have the same name, it finds the member that comes first in the order on which all replicas agree.
/// </summary>
internal sealed class NamedMembers(IReadOnlyList<SpaceMember> members)
{
    private readonly Dictionary<string, SpaceMember> _byName =
        members.DistinctBy(member => member.Name, StringComparer.Ordinal).ToDictionary(member => member.Name, StringComparer.Ordinal);

    /// <summary>All members, including any that are hidden by an earlier member with the same name.</summary>
    public IReadOnlyList<SpaceMember> All => members;

    public static async Task<NamedMembers> OfAsync(SpaceHandle space, CancellationToken cancel) => new(await space.MembersAsync(cancel).ConfigureAwait(false));

    /// <summary>Adds the missing members to a space, and returns all members.</summary>
    /// <remarks>
    /// Only a creator of the space may add members. Otherwise two disconnected nodes could each add a member with the same name.
    /// A lookup by name finds only the first, so writes to the second would be hidden.
    /// </remarks>
    /// <param name="space">The space.</param>
    /// <param name="missing">The names and create payloads of the members to add.</param>
    /// <param name="advice">The text that ends the error message on a node that is not a creator.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">This node did not create the space: <see cref="NamedMemberMessages.NotCreator"/>.</exception>
    public async Task<NamedMembers> AddAsync(
        SpaceHandle space, IReadOnlyList<(string Name, Literal.Map Create)> missing, string advice, CancellationToken cancel)
    {
        await space.LoadCreateAsync(cancel).ConfigureAwait(false);
        if (ServedSpace.IsServed(space.Create)) return await AddToServedAsync(space, missing, cancel).ConfigureAwait(false);
        await CatchUpAsync(space.Object, cancel).ConfigureAwait(false);
        while (true)
        {
            bool[] exist = await Task.WhenAll(missing.Select(each => TryAddAsync(space.Object, new(each.Name, each.Create), cancel))).ConfigureAwait(false);
            if (exist.Contains(false)) throw MissingMembersError([.. missing.Where((_, i) => !exist[i]).Select(member => member.Name)], advice);
            var now = await OfAsync(space, cancel).ConfigureAwait(false);
            missing = [.. missing.Where(member => !now.Has(member.Name))];
            if (missing.Count == 0) return now;
            // A concurrent call has added a member that queries cannot see until it is stored. Wait, and look again.
            await Task.Delay(PollInterval, cancel).ConfigureAwait(false);
        }
    }

    public bool Has(string name) => _byName.ContainsKey(name);

    /// <summary>Returns the member with a name, or null if there is none.</summary>
    /// <exception cref="HhsException">The member has a different type.</exception>
    public TMember? Find<TMember>(string name) where TMember : SpaceMember => _byName.GetValueOrDefault(name) switch
    {
        null => null,
        TMember match => match,
        var other => throw new HhsException(new(
            RejectCode.InvalidOperation, $"the space's member '{name}' is {TypeTitles.Of(other.TypeId)}, not a {typeof(TMember).Name}: take another name")),
    };

    /// <summary>Returns the counters whose names start with a prefix, keyed by the rest of the name.</summary>
    public Dictionary<string, CounterMember> CountersWithPrefix(string prefix) => _byName.Values.OfType<CounterMember>()
        .Where(counter => counter.Name.StartsWith(prefix, StringComparison.Ordinal))
        .ToDictionary(counter => counter.Name[prefix.Length..], StringComparer.Ordinal);

    // The id of a served space's member follows from its name, so adding it twice is harmless, and no peer has to be asked first.
    private static async Task<NamedMembers> AddToServedAsync(
        SpaceHandle space, IReadOnlyList<(string Name, Literal.Map Create)> missing, CancellationToken cancel)
    {
        var commands = missing.Select(member => ServedSpace.AddMember(space.Id, member.Name, member.Create));
        try
        {
            await Task.WhenAll(commands.Select(command => space.Object.ApplyAsync(command, cancel))).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why.Code == RejectCode.InvalidOperation)
        {
            throw MissingMembersError([.. missing.Select(member => member.Name)], ServerAdvice);
        }
        return await OfAsync(space, cancel).ConfigureAwait(false);
    }

    // Fetches the peers' entries before members are added, because the members may already exist there.
    // This matters even on the node that created the space, which may have lost its store. A stalled peer delays the call by at most ten seconds.
    private Task<bool> CatchUpAsync(ObjectHandle space, CancellationToken cancel)
    {
        // Right after a join, the space briefly reports no peers although one is connected. In that case, wait a little for a peer to appear.
        bool mayBeNewlyJoined = space.ExpectedTypeId is not null && members.Count == 0;
        var timeoutWithoutPeers = mayBeNewlyJoined ? PeerJoinTimeout : TimeSpan.Zero;
        return new SyncWait(SyncGoal.WeHaveTheirs) { Timeout = CatchUpTimeout, TimeoutWithoutPeers = timeoutWithoutPeers,
            ConfirmDelay = TimeSpan.Zero }.WaitAsync(space, cancel);
    }

    private static async Task<bool> TryAddAsync(ObjectHandle space, NamedMemberMessages.AddOnce member, CancellationToken cancel)
    {
        try
        {
            await space.ApplyAsync(member, cancel).ConfigureAwait(false);
            return true;
        }
        catch (HhsException refused) when (refused.Why == NamedMemberMessages.AlreadyExists || refused.Why == NamedMemberMessages.NotCreator)
        {
            return refused.Why == NamedMemberMessages.AlreadyExists;
        }
    }

    private static HhsException MissingMembersError(string[] names, string advice)
    {
        string shown = string.Join(", ", names.Take(NamesShown).Select(name => $"'{name}'"));
        string more = names.Length > NamesShown ? $" and {names.Length - NamesShown} more" : "";
        return new(NamedMemberMessages.NotCreator, $"the space lacks {shown}{more} here. Only the node that created it adds members: {advice}");
    }

    private const string ServerAdvice = "declare the member in the server's class, or use the counter's key in a transaction on the server";
    private const int NamesShown = 24;
    private static readonly TimeSpan PeerJoinTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
}
