using System.Diagnostics;
using Hhs.Actors.Journal;
using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Protocols.Invitation;

namespace Hhs.Actors.Node;

/// <summary>Fetching of the objects that home names, and their names on this device.</summary>
/// <param name="host">The node or tab.</param>
/// <param name="home">The person's home there.</param>
internal sealed class HomeFetch(IPersonHost host, PersonHome home)
{
    private readonly HashSet<ContentHash> _followed = [];

    /// <summary>Told how it goes with what is fetched.</summary>
    public Action<Arriving>? Fetching { get; init; }

    /// <summary>Whether a copy was left without a name the last time, since the old object's note had not come.</summary>
    public bool IsWaitingForNote { get; private set; }

    /// <summary>Whether an object is on this device.</summary>
    public bool IsHere(ContentHash id) => host.Journal.Contains(id, id);

    /// <summary>An object that is here.</summary>
    public Task<ObjectHandle> OpenAsync(ContentHash id) => host.FollowAsync(id);

    /// <summary>Whether an object comes by itself: a device that is still yours has named it, and it was not dropped here.</summary>
    public bool IsWanted(HomeObject one) => one.IsTrusted && !host.Journal.TryGetSetting(StoreKeys.Left + one.Id, out _);

    /// <summary>Waits until connected peers have said what is new in the private objects here.</summary>
    public async Task CatchUpAsync()
    {
        if (!await host.HasPeersAsync().ConfigureAwait(false)) return;
        foreach (var some in PrivateObjects.In(host.Journal).Chunk(TogetherMax))
        {
            var all = new List<ObjectHandle>();
            foreach (var id in some) all.Add(await host.FollowAsync(id).ConfigureAwait(false));
            await Task.WhenAll(all.Select(one => home.HasComeAsync(one, host.Patience))).ConfigureAwait(false);
        }
    }

    /// <summary>Fetches those of some objects that are not here. Answers those that no peer shows.</summary>
    /// <remarks>Several are looked for together, so a peer that is off is waited for once.</remarks>
    public async Task<IReadOnlyList<HomeObject>> FetchAsync(IEnumerable<HomeObject> named)
    {
        HomeObject[] all = [.. named.Where(one => !IsHere(one.Id))];
        if (all.Length == 0 || !await host.HasPeersAsync().ConfigureAwait(false)) return all;
        var missing = new List<HomeObject>();
        int fetched = 0;
        foreach (var some in all.Chunk(TogetherMax))
        {
            var coming = new List<ObjectHandle>();
            foreach (var one in some) coming.Add(await FollowAsync(one).ConfigureAwait(false));
            var since = Stopwatch.StartNew();
            for (int i = 0; i < some.Length; i++)
            {
                var arriving = new Arriving(++fetched, all.Length, some[i].Name ?? some[i].Id.ToString(), 0);
                Fetching?.Invoke(arriving);
                void Tell(int entries) => Fetching?.Invoke(arriving with { Entries = entries });
                if (await home.HasComeAsync(coming[i], host.Patience - since.Elapsed, Tell).ConfigureAwait(false)) since.Restart();
                else missing.Add(some[i]);
            }
        }
        return missing;
    }

    /// <summary>Looks for all objects that come by themselves, without waiting, and names those that have come.</summary>
    public async Task FollowAllAsync(HomeRecord record)
    {
        await NameAllAsync(record).ConfigureAwait(false);
        HomeObject[] wanted = [.. record.Objects.Where(one => IsWanted(one) && !IsHere(one.Id))];
        foreach (var id in _followed.Except(wanted.Select(one => one.Id)).ToArray())
        {
            host.Unfollow(id);
            _followed.Remove(id);
        }
        foreach (var one in wanted.Where(one => !_followed.Contains(one.Id)))
        {
            await FollowAsync(one).ConfigureAwait(false);
            _followed.Add(one.Id);
        }
    }

    /// <summary>The object that has a name on another device of yours, looked for from now on; null if there is none. Nobody waits for peers.</summary>
    public async Task<ObjectHandle?> FollowNamedAsync(string name)
    {
        var record = await home.ReadAsync().ConfigureAwait(false);
        var called = record.Objects.Where(one => IsWanted(one) && one.Name is not null && Accents.AreSame(one.Name, name));
        // An object that has moved keeps its name on devices that have not heard of that.
        if (called.OrderBy(one => record.MoveOf(one.Id) is not null).FirstOrDefault() is not { } found) return null;
        KeepInviter(found);
        return await FollowAsync(found).ConfigureAwait(false);
    }

    /// <summary>Gives the objects here that have no name those that they have on your other devices.</summary>
    public async Task NameAllAsync(HomeRecord record)
    {
        IsWaitingForNote = false;
        var here = record.Objects.Where(one => IsHere(one.Id));
        var named = new LocalNames(host.Journal).All.Select(name => name.Id).ToHashSet();
        foreach (var old in named.ToArray())
        {
            if (record.MoveOf(old) is not { } move || !IsHere(move.To) || !named.Add(move.To)) continue;
            // The copy takes the old name once the owner's note says so, too: a stolen device can write into home.
            var notes = IsHere(old) ? (await (await OpenAsync(old).ConfigureAwait(false)).StatusAsync().ConfigureAwait(false)).Moves : [];
            if (notes.Any(note => note.To == move.To)) await PassNamesAsync(old, move.To).ConfigureAwait(false);
            else IsWaitingForNote = true;
        }
        foreach (var one in here.Where(one => one.IsTrusted))
        {
            KeepInviter(one);
            if (one.Name is not null && !named.Contains(one.Id)) await NameAsync(one.Name, one.Id).ConfigureAwait(false);
        }
    }

    /// <summary>Has this device, and then your others, go on with the copy of an object.</summary>
    public async Task FollowMoveAsync(ContentHash old, ContentHash copy)
    {
        var at = (await (await OpenAsync(old).ConfigureAwait(false)).StatusAsync().ConfigureAwait(false)).Frontier;
        if ((await home.ReadAsync().ConfigureAwait(false)).MoveOf(old)?.To != copy)
            await home.WriteAsync([new HomeMove(copy, at).FieldFor(old)]).ConfigureAwait(false);
        await PassNamesAsync(old, copy).ConfigureAwait(false);
        await home.CompleteAsync().ConfigureAwait(false);
    }

    /// <summary>Gives the names of an object that has moved to its copy. The old one stays as <c>NAME-old</c>.</summary>
    public async Task PassNamesAsync(ContentHash old, ContentHash copy)
    {
        var all = new LocalNames(host.Journal).All;
        if (all.Any(name => name.Id == copy)) return;
        string[] names = [.. all.Where(name => name.Id == old).Select(name => name.Name)];
        if (names.Length == 0) return;
        // The old one first: after a crash it has a name already, and keeps it.
        string stays = $"{names[0]}-old";
        if (!names.Any(Stays)) await NameAsync(stays, old).ConfigureAwait(false);
        foreach (string name in names.Where(name => !Stays(name))) await host.NameAsync(name, copy).ConfigureAwait(false);

        bool Stays(string name) => name.StartsWith(stays, StringComparison.Ordinal);
    }

    /// <summary>An object with the name that it has here.</summary>
    public HomeObject Local(ContentHash id) => new(id, new LocalNames(host.Journal).All.FirstOrDefault(name => name.Id == id).Name, null);

    /// <summary>Gives an object a name, with a number behind it if another object has that name.</summary>
    public async Task NameAsync(string wanted, ContentHash id)
    {
        var names = new LocalNames(host.Journal);
        for (int number = 1; number < NumbersMax; number++)
        {
            string name = number == 1 ? wanted : $"{wanted}-{number}";
            if (LocalNames.WhyNot(name) is not null) return;
            if (names.TryFind(name, out var other) && other != id) continue;
            await host.NameAsync(name, id).ConfigureAwait(false);
            return;
        }
    }

    private Task<ObjectHandle> FollowAsync(HomeObject one)
    {
        if (InvitationOf(one) is { } invitation) host.Dial(invitation);
        return host.FollowAsync(one.Id);
    }

    private void KeepInviter(HomeObject one)
    {
        var inviters = new Inviters(host.Journal);
        if (InvitationOf(one) is not { } from || inviters.Of(one.Id) is not null) return;
        if (InvitationCodec.TryWrite(from, out byte[] invitation, out _)) inviters.Keep(one.Id, invitation);
    }

    private static ObjectInvitation? InvitationOf(HomeObject one)
    {
        if (one.From is not { } link || !ObjectInvitations.TryRead(link, out var invitation, out _)) return null;
        return invitation.Object == one.Id ? invitation : null;
    }

    /// <summary>Why an object has not come.</summary>
    public static readonly Reject Nobody = new(RejectCode.TimedOut, "nobody who is connected has it");

    /// <summary>Object that is being fetched.</summary>
    /// <param name="Number">Which one it is, from 1.</param>
    /// <param name="Of">How many there are.</param>
    /// <param name="Name">Its name.</param>
    /// <param name="Entries">How many of its entries are here.</param>
    internal sealed record Arriving(int Number, int Of, string Name, int Entries);

    private const int TogetherMax = 64;
    private const int NumbersMax = 1_000;
}
