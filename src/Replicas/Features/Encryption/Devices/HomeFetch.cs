using System.Diagnostics;
using Hhs.Actors.Node;
using Hhs.Protocols;

namespace Hhs.Replicas;

/// <summary>
/// Fetches the user's private objects from peers, and gives them their local names.
/// The objects are listed in the home object, a private record that the user's devices share.
/// </summary>
/// <param name="host">The node or browser tab.</param>
/// <param name="home">The user's home object on that host.</param>
internal sealed class HomeFetch(IPersonHost host, PersonHome home)
{
    private readonly HashSet<ContentHash> _followed = [];

    /// <summary>Receives the progress of each fetch.</summary>
    public Action<ObjectFetchProgress>? OnProgress { get; init; }

    /// <summary>
    /// True if the last call of <c>NameAllAsync</c> had to postpone a renaming.
    /// When a copy replaces an object, the copy takes over the object's name.
    /// But it must wait until the owner's notice of the replacement has arrived in the old object.
    /// </summary>
    public bool IsWaitingForMoveNotice { get; private set; }

    /// <summary>Returns whether an object is stored on this device.</summary>
    public bool IsStored(ContentHash id) => host.Journal.Contains(id, id);

    /// <summary>Returns the handle of a locally stored object.</summary>
    public Task<ObjectHandle> OpenAsync(ContentHash id) => host.FollowAsync(id);

    /// <summary>
    /// Returns whether one of the user's objects should be fetched automatically.
    /// It should if a device that is not revoked has reported having it, and the user has not deleted it from this device.
    /// </summary>
    public bool ShouldFetch(HomeObject one) => one.IsTrusted && !host.Journal.TryGetSetting(StoreKeys.DroppedPrivate + one.Id, out _);

    /// <summary>Waits until the local private objects have received the new entries of the connected peers.</summary>
    public Task CatchUpAsync() => CatchUpAsync(PrivateObjects.WithGroupsIn(host.Journal));

    /// <summary>Waits until the given local objects have received the new entries of the connected peers.</summary>
    public async Task CatchUpAsync(IEnumerable<ContentHash> ids)
    {
        if (!await host.HasPeersAsync().ConfigureAwait(false)) return;
        foreach (var batch in ids.Chunk(BatchSize))
        {
            var all = new List<ObjectHandle>();
            foreach (var id in batch) all.Add(await host.FollowAsync(id).ConfigureAwait(false));
            await Task.WhenAll(all.Select(one => home.WaitForObjectAsync(one, host.PeerTimeout))).ConfigureAwait(false);
        }
    }

    /// <summary>Fetches those of the given objects that are not stored locally. Returns the objects that no peer has delivered.</summary>
    /// <remarks>Objects are requested in batches, so an offline peer costs one timeout for each batch.</remarks>
    public async Task<IReadOnlyList<HomeObject>> FetchAsync(IEnumerable<HomeObject> named)
    {
        HomeObject[] all = [.. named.Where(one => !IsStored(one.Id))];
        if (all.Length == 0 || !await host.HasPeersAsync().ConfigureAwait(false)) return all;
        var missing = new List<HomeObject>();
        int fetched = 0;
        foreach (var batch in all.Chunk(BatchSize))
        {
            var handles = new List<ObjectHandle>();
            foreach (var one in batch) handles.Add(await FollowAsync(one).ConfigureAwait(false));
            var since = Stopwatch.StartNew();
            for (int i = 0; i < batch.Length; i++)
            {
                var progress = new ObjectFetchProgress(++fetched, all.Length, batch[i].Name ?? batch[i].Id.ToString(), 0);
                OnProgress?.Invoke(progress);
                void ReportEntries(int entries) => OnProgress?.Invoke(progress with { Entries = entries });
                if (await home.WaitForObjectAsync(handles[i], host.PeerTimeout - since.Elapsed, ReportEntries).ConfigureAwait(false)) since.Restart();
                else missing.Add(batch[i]);
            }
        }
        return missing;
    }

    /// <summary>
    /// Requests the user's objects that are missing on this device and should be fetched automatically, without waiting for them.
    /// It also names the objects that have already arrived.
    /// </summary>
    public async Task FollowAllAsync(HomeRecord record)
    {
        await NameAllAsync(record).ConfigureAwait(false);
        HomeObject[] wanted = [.. record.Objects.Where(one => ShouldFetch(one) && !IsStored(one.Id))];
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

    /// <summary>
    /// Finds the object that is called <paramref name="name"/> on another of the user's devices, and starts to fetch it without waiting.
    /// Returns null if there is no such object.
    /// </summary>
    public async Task<ObjectHandle?> FollowNamedAsync(string name, ContentHash except = default)
    {
        var record = await home.ReadAsync().ConfigureAwait(false);
        var isPlanted = await home.PlantedNames.ReadAsync().ConfigureAwait(false);
        var named = record.ObjectsNamed(name).Where(one => one.Id != except);
        if (named.FirstOrDefault(one => ShouldFetch(one) && !isPlanted(name, one.Id)) is not { } found) return null;
        SaveInviter(found);
        return await FollowAsync(found).ConfigureAwait(false);
    }

    /// <summary>Stores the pins that the user's devices list for the groups on this device.</summary>
    public void SavePins(HomeRecord record)
    {
        foreach (var one in record.Objects.Where(one => one.Pin is not null && IsStored(one.Id))) SavePin(one);
    }

    /// <summary>Gives unnamed local objects the names that they have on the user's other devices.</summary>
    public async Task NameAllAsync(HomeRecord record)
    {
        IsWaitingForMoveNotice = false;
        SavePins(record);
        var stored = record.Objects.Where(one => IsStored(one.Id));
        var named = new LocalNames(host.Journal).All.Select(name => name.Id).ToHashSet();
        foreach (var old in named.ToArray())
        {
            if (record.MoveOf(old) is not { } move || !IsStored(move.To) || !named.Add(move.To)) continue;
            // The home object says that a copy replaces this object. A stolen device could have forged that.
            // So the copy takes over the object's name only if the owner has confirmed the replacement with a notice in the old object.
            // A real notice is signed for an earlier phrase or for another person, so never with a key that is in this home object.
            var notes = IsStored(old) ? (await (await OpenAsync(old).ConfigureAwait(false)).StatusAsync().ConfigureAwait(false)).Moves : [];
            bool isConfirmed = notes.Any(note => note.To == move.To && !record.Devices.HasCard(note.Device));
            if (isConfirmed) await TransferNamesAsync(old, move.To).ConfigureAwait(false);
            else IsWaitingForMoveNotice = true;
        }
        foreach (var one in stored.Where(one => one.IsTrusted))
        {
            SaveInviter(one);
            if (one.Name is not null && !named.Contains(one.Id)) await NameAsync(one.Name, one.Id).ConfigureAwait(false);
        }
    }

    /// <summary>Names the unnamed private objects among those that a thief may have listed.</summary>
    /// <param name="listed">The objects.</param>
    /// <param name="isSafeAsync">
    /// Returns false if the thief may read the object's future changes. It is then called <c>NAME-unverified</c>, so that no app opens it by accident.
    /// </param>
    public async Task NameSuspectsAsync(IEnumerable<HomeObject> listed, Func<ObjectHandle, Task<bool>> isSafeAsync)
    {
        var unnamed = home.Objects.Except(new LocalNames(host.Journal).All.Select(name => name.Id));
        foreach (var one in listed.Where(one => one.IsTrusted).IntersectBy(unnamed, one => one.Id))
        {
            SaveInviter(one);
            if (one.Name is null) continue;
            bool isSafe = await isSafeAsync(await OpenAsync(one.Id).ConfigureAwait(false)).ConfigureAwait(false);
            await NameAsync(isSafe ? one.Name : $"{one.Name}-unverified", one.Id).ConfigureAwait(false);
        }
    }

    /// <summary>Switches this device from an object to the copy that replaces it, and records the replacement for the user's other devices.</summary>
    public async Task FollowMoveAsync(ContentHash old, ContentHash copy)
    {
        var at = (await (await OpenAsync(old).ConfigureAwait(false)).StatusAsync().ConfigureAwait(false)).Frontier;
        if ((await home.ReadAsync().ConfigureAwait(false)).MoveOf(old)?.To != copy)
            await home.WriteAsync([new HomeMove(copy, at).FieldFor(old)]).ConfigureAwait(false);
        await TransferNamesAsync(old, copy).ConfigureAwait(false);
        await home.UpdateAsync().ConfigureAwait(false);
    }

    /// <summary>Transfers the local names of an object to the copy that replaces it. The old object is renamed to <c>NAME-old</c>.</summary>
    public async Task TransferNamesAsync(ContentHash old, ContentHash copy)
    {
        var all = new LocalNames(host.Journal).All;
        if (all.Any(name => name.Id == copy)) return;
        string[] names = [.. all.Where(name => name.Id == old).Select(name => name.Name)];
        if (names.Length == 0) return;
        // Give the old object its new name before taking its other names away, so that a crash in between cannot leave it without a name.
        string oldName = $"{names[0]}-old";
        if (!names.Any(IsOldName)) await NameAsync(oldName, old).ConfigureAwait(false);
        foreach (string name in names.Where(name => !IsOldName(name))) await host.NameAsync(name, copy).ConfigureAwait(false);

        bool IsOldName(string name) => name.StartsWith(oldName, StringComparison.Ordinal);
    }

    /// <summary>Returns an object's id together with its local name.</summary>
    public HomeObject WithLocalName(ContentHash id) => new(id, new LocalNames(host.Journal).All.FirstOrDefault(name => name.Id == id).Name, null);

    /// <summary>Gives an object a name. If another object has that name, a number is appended.</summary>
    public Task NameAsync(string wanted, ContentHash id) => FreeName(wanted, id) is { } name ? host.NameAsync(name, id) : Task.CompletedTask;

    /// <summary>Returns the name that <see cref="NameAsync"/> would give, or null if there is no valid one.</summary>
    public string? FreeName(string wanted, ContentHash id)
    {
        var names = new LocalNames(host.Journal);
        for (int number = 1; number < NumbersMax; number++)
        {
            string name = number == 1 ? wanted : $"{wanted}-{number}";
            if (LocalNames.WhyInvalid(name) is not null) return null;
            if (!names.TryFind(name, out var other) || other == id) return name;
            if (BlankSpace.Is(other, host.Journal, host.Identity.PublicKey)) return name;
        }
        return null;
    }

    private Task<ObjectHandle> FollowAsync(HomeObject one)
    {
        SavePin(one);
        if (InvitationOf(one) is { } invitation) host.Dial(invitation);
        return host.FollowAsync(one.Id);
    }

    // A group reads its pin from the store, because it must have it before the first peer shows a line.
    private void SavePin(HomeObject one) => one.Pin?.Save(host.Journal, StoreKeys.ReceivedPin + one.Id);

    private void SaveInviter(HomeObject one)
    {
        var inviters = new StoredInviters(host.Journal);
        if (InvitationOf(one) is not { } from || inviters.Of(one.Id) is not null) return;
        if (InvitationCodec.TryWrite(from, out byte[] invitation, out _)) inviters.Save(one.Id, invitation);
    }

    private static ObjectInvitation? InvitationOf(HomeObject one)
    {
        if (one.From is not { } link || !ObjectInvitations.TryRead(link, out var invitation, out _)) return null;
        return invitation.Object == one.Id ? invitation : null;
    }

    /// <summary>Rejection for an object that no connected peer has delivered.</summary>
    public static readonly Reject NoPeerHasIt = new(RejectCode.TimedOut, "nobody who is connected has it");

    /// <summary>Progress of fetching one object.</summary>
    /// <param name="Number">The object's position among the fetched objects, starting at 1.</param>
    /// <param name="Of">The total number of objects to fetch.</param>
    /// <param name="Name">The object's name.</param>
    /// <param name="Entries">The number of its entries that are stored so far.</param>
    internal sealed record ObjectFetchProgress(int Number, int Of, string Name, int Entries);

    private const int BatchSize = 64;
    private const int NumbersMax = 1_000;
}
