using Hhs.Model.Json;
using Hhs.Protocols.Login;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Page calls for the login at an app's server. Source: docs/login.md.</summary>
internal static class LoginCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("login.begin", call => Task.FromResult(Begin(call))),
        Idempotent("login.open", async call =>
        {
            var (id, kind) = await call.Peer.Login.OpenAsync(call.Text("name"), default).ConfigureAwait(false);
            return Literal.Map.Of(("id", Told.Of(id)), ("kind", kind), ("name", call.Text("name")));
        }),
        Idempotent("login.checkSignOut", call => Told.DoneAsync(call.Peer.Login.CheckSignOutAsync())),
        Once("login.dismiss", call => Told.DoneAsync(call.Peer.Loop.DoAsync(() => call.Peer.Login.Dismiss(call.Id("id"))))),
        Idempotent("login.signOut", call => Told.DoneAsync(call.Peer.Login.SignOutAsync(call.Flag("lose")))),
    ];

    public static Literal Tell(SyncState state) => Literal.Map.Of(
        ("access", Accesses[(int)state.Access]), ("status", Statuses[(int)state.Status]), ("trouble", Told.OrNothing(state.Trouble)),
        ("unsaved", state.Unsaved),
        ("rejected", Told.List(state.Rejected.Select(run => Told.List([Told.Version(run.Before), Told.Version(run.Version)])))));

    // The page has already asked the server for the logged-in user, and passes the result. The worker's script sends the token.
    private static Literal Begin(Call call)
    {
        if (call.Flag("isNew")) call.Peer.Login.Reconnect();
        call.Peer.Login.Begin(new(call.Text("address")), call.Has("user") ? new LoginMessage.Welcome(call.Text("user"), call.Key("key")) : null);
        if (call.Flag("isExpired")) call.Peer.Login.Expire();
        return Told.Nothing;
    }

    private static readonly string[] Accesses = ["none", "read", "write"], Statuses = ["offline", "online", "expired", "otherServer"];
}
