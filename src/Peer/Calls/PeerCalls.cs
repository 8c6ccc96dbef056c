using Hhs.Actors.Mesh;
using Hhs.Actors.Node;
using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Json;
using Hhs.Peer.Sessions;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Page calls for the peer itself: its named objects, invitations and connections.</summary>
internal static class PeerCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("peer.id", call => Task.FromResult<Literal>(Literal.Map.Of(
            ("keyId", call.Peer.Identity.KeyId.ToString()),
            ("publicKey", call.Peer.Identity.PublicKey.ToBase64())))),
        Idempotent("peer.objects", call => Task.FromResult(Objects(call))),
        Once("peer.create", CreateAsync),
        // Opens the object of the invitation if there is one. Otherwise it opens or creates the object with the name.
        Idempotent("peer.named", call => call.TextOrNothing("invitation") is { Length: > 0 } invitation ? OpenInvitedAsync(call, invitation) : OpenAsync(call)),
        Idempotent("peer.open", async call => call.Tell(await call.Peer.FollowAsync(call.Id("id")).ConfigureAwait(false))),
        Once("peer.join", JoinAsync),
        Idempotent("peer.invite", async call => await (await call.ObjectAsync().ConfigureAwait(false)).InviteAsync().ConfigureAwait(false)),
        Idempotent("peer.peers", call => Task.FromResult(Told.List(call.Peer.Peers.Select(Peer)))),
        Idempotent("peer.doors", async call => Told.List((await call.Peer.DoorsAsync().ConfigureAwait(false)).Select(Door))),
        Idempotent("peer.standBy", call => Task.FromResult(Tell(() => call.Peer.StandBy(Address(call))))),
        Idempotent("peer.connect", call => Task.FromResult(Tell(() => call.Peer.AddPeer(Address(call))))),
        Idempotent("peer.disconnect", call => Task.FromResult(Tell(() => call.Peer.Names.Leave(Address(call))))),
        Idempotent("peer.online", call => Task.FromResult(Tell(() => call.Peer.SetOnline(call.Flag("online"))))),
        Idempotent("peer.dial", call => Task.FromResult(Tell(call.Peer.DialNow))),
    ];

    private static async Task<Literal> CreateAsync(Call call)
    {
        string? name = call.TextOrNothing("name");
        var made = await call.Peer.Names.CreateAsync(NewObjects.Create(call), name, NewObjects.Original(call), call.Flag("private")).ConfigureAwait(false);
        return call.Tell(made, name);
    }

    private static async Task<Literal> JoinAsync(Call call)
    {
        string invitation = call.Text("invitation");
        string? name = call.TextOrNothing("name");
        var joined = await call.Peer.Names.JoinAsync(invitation, name, call.TextOrNothing("part")).ConfigureAwait(false);
        return call.Tell(joined, name);
    }

    private static async Task<Literal> OpenAsync(Call call)
    {
        string name = call.Text("name");
        bool isPrivate = call.Flag("private");
        var named = await call.Peer.Device.OpenAsync(name, _ => NewObjects.Create(call), NewObjects.Original(call), isPrivate, default).ConfigureAwait(false);
        var found = named.Now.Object;
        if (isPrivate && found.TypeId.Length > 0) await found.OnlyPrivate().CheckPrivateAsync(default).ConfigureAwait(false);
        return call.Tell(found, name);
    }

    private static async Task<Literal> OpenInvitedAsync(Call call, string invitation)
    {
        string wanted = call.Text("type");
        var (found, name) = await call.Peer.Names.OpenInvitedAsync(invitation, call.Text("name"), RequireAsync, call.Flag("withItems")).ConfigureAwait(false);
        return call.Tell(found, name);

        Task RequireAsync(ObjectHandle handle)
        {
            // A list of a C# app is stored as a record, so a record is accepted as a list. But the items of a page's own list cannot be copied into it.
            if (call.NameOf(handle.TypeId) is { Length: > 0 } type && type != wanted && (type, wanted, call.Flag("withItems")) is not ("record", "list", false))
                throw Call.Wrong("invitation", $"is to an object of the type {Reject.Excerpt(type)}, not {wanted}");
            return call.Flag("private") ? handle.OnlyPrivate().CheckPrivateAsync(default) : Task.CompletedTask;
        }
    }

    private static Literal Objects(Call call)
    {
        var names = call.Peer.Names.All.ToLookup(named => named.Id, named => named.Name);
        var unlisted = UnlistedObjects.In(call.Peer.Journal);
        return Told.List(call.Peer.Objects.Where(stored => !unlisted.Contains(stored.ObjectId)).Select(stored => (Literal)Literal.Map.Of(
            ("id", Told.Of(stored.ObjectId)), ("entries", stored.EntryCount), ("name", Told.OrNothing(names[stored.ObjectId].FirstOrDefault())))));
    }

    private static Literal Peer(PeerState peer) =>
        Literal.Map.Of(("address", peer.Address), ("isConnected", peer.IsConnected), ("trouble", Told.OrNothing(peer.Trouble)));

    private static Literal Door(BlindRelayState door) => Literal.Map.Of(
        ("relay", door.Relay.ToString()), ("address", door.Address.ToString()), ("isOpen", door.IsOpen), ("trouble", Told.OrNothing(door.Trouble)));

    private static PeerAddress Address(Call call) =>
        PeerAddress.TryParse(call.Text("address"), out var address, out string why) ? address : throw new HhsException(new(RejectCode.InvalidOperation, why));

    private static Literal Tell(Action what)
    {
        what();
        return Told.Nothing;
    }
}
