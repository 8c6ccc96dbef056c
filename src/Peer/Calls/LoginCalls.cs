using Hhs.Actors.Collections;
using Hhs.Actors.Replay;
using Hhs.Model.Json;
using Hhs.Protocols.Login;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Handles the calls that a web page makes for the login at an app's server. Source: docs/login.md.</summary>
internal static class LoginCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        Idempotent("login.begin", call => Task.FromResult(Begin(call))),
        Idempotent("login.open", async call =>
        {
            var (id, kind) = await call.Peer.Login.OpenAsync(call.Text("name"), default).ConfigureAwait(false);
            return Literal.Map.Of(("id", CallResults.Of(id)), ("kind", kind), ("name", call.Text("name")));
        }),
        Idempotent("login.checkSignOut", call => CallResults.DoneAsync(call.Peer.Login.CheckSignOutAsync())),
        Once("login.dismiss", call => CallResults.DoneAsync(call.Peer.Loop.InvokeAsync(() => call.Peer.Login.Dismiss(call.Id("id"))))),
        Idempotent("login.signOut", call => CallResults.DoneAsync(call.Peer.Login.SignOutAsync(call.Flag("lose")))),
    ];

    public static Literal ToJson(SyncState state) => Literal.Map.Of(
        ("access", AccessNames[(int)state.Access]), ("status", StatusNames[(int)state.Status]), ("trouble", CallResults.OrNull(state.Trouble)),
        ("unsaved", state.Unsaved),
        ("refused", CallResults.List(state.Refused.Select(ToJson))), ("ignoredReason", LogReplay.RightLost),
        ("rejected", CallResults.List(state.Rejected.Select(run => CallResults.List([CallResults.Version(run.Before), CallResults.Version(run.Version)])))));

    private static Literal ToJson(RejectedWrite write) =>
        Literal.Map.Of(("key", write.Key), ("item", CallResults.OrNull(write.Item)), ("removed", write.Item is null), ("reason", write.Reason));

    // Starts connecting to the app's server. The web page has already asked the server who is logged in, and passes the answer in the
    // arguments. No login token is passed, because the web worker's JavaScript sends the token itself.
    private static Literal Begin(CallArguments call)
    {
        if (call.Flag("isNew")) call.Peer.Login.Reconnect();
        call.Peer.Login.Start(new(call.Text("address")), call.Has("user") ? new LoginMessage.Welcome(call.Text("user"), call.Key("key")) : null);
        if (call.Flag("isExpired")) call.Peer.Login.Expire();
        return CallResults.Null;
    }

    private static readonly string[] AccessNames = ["none", "read", "write"], StatusNames = ["offline", "online", "expired", "otherServer"];
}
