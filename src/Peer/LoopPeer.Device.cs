using Hhs.Actors.LocalDevice;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Actors.Parts;
using Hhs.Actors.Settings;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Peer.Objects;
using Hhs.Peer.Sessions;
using Hhs.Protocols.Invitation;

namespace Hhs.Peer;

// The event loop as the driver of a device.
internal sealed partial class LoopPeer : IDeviceHost
{
    /// <summary>Keeps the list of your private objects complete.</summary>
    public PrivateIndexSync Keeper => Device.Keeper;

    /// <summary>The refusal of an invitation that would lead nowhere; null for the words of a page.</summary>
    public string? WhyNobody { get; init; }

    string IPersonHost.DeviceName => OperatingSystem.IsBrowser() ? "browser" : Environment.MachineName;

    TimeSpan IPersonHost.Patience => LookFor;

    async Task<bool> IPersonHost.HasPeersAsync() => Peers.Count > 0 || await ((IPersonHost)this).IsConnectedAsync().ConfigureAwait(false);

    Task<bool> IPersonHost.IsConnectedAsync() => Loop.GetAsync(() => Sessions.Count > 0);

    // What is looked for comes when it comes, as long as the page is open.
    void IPersonHost.Unfollow(ContentHash id)
    {
    }

    Task IPersonHost.TakeAsync(ContentHash id, IReadOnlyList<Entry> entries) => InOneGoAsync(() =>
    {
        _objects.Follow(id).Say(new ObjectProtocol.Take(entries), new TaskCompletionSource<object>());   // the asker looks at what has come
        // Whoever asks next is answered from what is stored.
        return _objects.Commit() is { } why ? throw new HhsException(why) : Task.FromResult(true);
    });

    Task IPersonHost.NameAsync(string name, ContentHash id) => Device.MoveNameAsync(name, id);

    // A page has WebSockets and nothing else. Its own invitation comes back to a page whose address has it.
    void IPersonHost.Dial(ObjectInvitation invitation)
    {
        foreach (var inviter in ObjectInvitations.PeersOf(invitation))
            if (inviter.Endpoint.Scheme is "ws" or "wss" && inviter.KeyId != Identity.KeyId.Hash) Names.Keep(inviter);
    }

    // A page keeps its peers by itself, and one that it has disconnected stays so.
    void IDeviceHost.DialInviters(ObjectInvitation invitation, bool isNew)
    {
        if (!isNew) return;
        _objects.Audiences.KeepInviters(invitation.Object, invitation.Peers.Select(inviter => new KeyId(inviter.KeyId)));
        ((IPersonHost)this).Dial(invitation);
    }

    // After the end, the loop refuses what it is given.
    void IDeviceHost.ThrowIfStopped()
    {
    }

    Task IDeviceHost.WithStoreAsync(Action work, CancellationToken cancel) => Loop.DoAsync(() =>
    {
        _objects.Commit();
        if (LoopObjects.TryStore(work) is { } why) throw new HhsException(why);
    });

    async Task<ObjectHandle> IDeviceHost.CreateAsync(string name, Func<string, Literal.Map> create, RuleSet? rules, bool isPrivate, CancellationToken cancel)
    {
        var made = await CreateAsync(create(SystemRandom.NewSeed()), rules, isPrivate).ConfigureAwait(false);
        await StoreAsync().ConfigureAwait(false);   // or a crash could leave the name alone
        return made;
    }

    Task<ObjectHandle> IDeviceHost.FollowAsync(ContentHash id, PartTerms? part, CancellationToken cancel) =>
        part is null ? FollowAsync(id) : TakePartAsync(id, part);

    // The connected peers that have the object, and the page's own addresses at blind relays.
    async Task<ObjectSources> IDeviceHost.SourcesAsync(ContentHash id, CancellationToken cancel)
    {
        var status = await new ObjectHandle(this, id).StatusAsync(cancel).ConfigureAwait(false);
        var (others, doors) = (await WhoHasAsync(id).ConfigureAwait(false), await DoorsAsync().ConfigureAwait(false));
        if (others.Count == 0 && !doors.Any(door => door.IsOpen))
            throw new HhsException(new(RejectCode.InvalidOperation, WhyNobody ?? WhyNoPeer(doors)));
        return new(status.TypeId, [.. others.Take(InvitationCodec.PeersMax - 1), .. doors.Select(door => door.Address).Take(InvitationCodec.EndpointsMax)], []);
    }

    /// <inheritdoc/>
    public Task DeleteAsync(ContentHash id) => Loop.DoAsync(() =>
    {
        if (_objects.Drop(id) is { } why) throw new HhsException(why);
        _connections.Offer(id);   // it is not here any more: sessions leave it
    });

    void IDeviceHost.Note(string what, Exception failure)
    {
        if (failure is not ObjectDisposedException) Noted?.Invoke($"{what}: {failure.Message}");
    }

    private static string WhyNoPeer(IReadOnlyList<BlindRelayState> doors) =>
        $"an invitation would not work: no connected peer has the object, and {(doors.Count == 0
            ? "this page uses no relay. Name a relay with open({ peers }), or a blind relay with open({ via })"
            : $"peers cannot reach this page: {string.Join("; ", doors.Select(door => door.Trouble))}. Invite again when hhs.doors() shows one that is open")}";

    private static readonly TimeSpan LookFor = TimeSpan.FromSeconds(10);
}
