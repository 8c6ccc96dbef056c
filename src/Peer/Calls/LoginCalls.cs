using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Login;
using Hhs.Loop;
using Hhs.Replicas;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>Handles the calls that a web page makes for the login at an app's server. Source: docs/server/login.md.</summary>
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
        Once("login.dismissByName", call => CallResults.DoneAsync(call.Peer.Loop.InvokeAsync(() => Dismiss(call.Peer, call.TextOrNull("name"))))),
        Idempotent("login.hasEdit", async call =>
            await call.Peer.Loop.GetAsync(() => call.Peer.Login.HasEdit(call.Id("id"), TextCalls.MarkOf(call))).ConfigureAwait(false)),
        Idempotent("login.close", call => CallResults.DoneAsync(call.Peer.Login.Closer.CloseAsync(call.Text("name")))),
        Idempotent("login.signOut", call => CallResults.DoneAsync(call.Peer.Login.SignOutAsync(call.Flag("lose")))),
    ];

    public static Literal ToJson(SyncState state) => Literal.Map.Of(
        ("access", AccessNames[(int)state.Access]), ("status", StatusNames[(int)state.Status]), ("trouble", CallResults.OrNull(state.Trouble)),
        ("unsaved", state.Unsaved),
        ("refused", CallResults.List(state.Refused.Select(ToJson))), ("ignoredReason", DeviceRejections.RightLost),
        ("rejected", CallResults.List(state.Rejected.Select(run => CallResults.List([CallResults.Version(run.Before), CallResults.Version(run.Version)])))));

    /// <summary>Streams the state of an object's sync with the server, or else with peers.</summary>
    public static async IAsyncEnumerable<Literal> StatesAsync(LoopPeer peer, ContentHash id, [EnumeratorCancellation] CancellationToken cancel)
    {
        bool hasServer = await peer.Loop.GetAsync(() => peer.LoginClient?.HasStates(id) == true).ConfigureAwait(false);
        var states = hasServer ? peer.LoginClient!.StatesAsync(id, cancel) : new RelaySyncStates(peer).OfObjectAsync(id, cancel);
        await foreach (var state in states.ConfigureAwait(false)) yield return ToJson(state);
    }

    /// <summary>Streams the sync state of all collections together.</summary>
    public static async IAsyncEnumerable<Literal> StoreStatesAsync(LoopPeer peer, bool hasServer, [EnumeratorCancellation] CancellationToken cancel)
    {
        var states = hasServer ? StatesWithServerAsync(peer, cancel) : new RelaySyncStates(peer).OfStoreAsync(cancel);
        await foreach (var state in states.ConfigureAwait(false))
        {
            var rejected = state.Rejected.SelectMany(each => each.Value.Select(write => ToJson(write).With("name", each.Key)));
            yield return Literal.Map.Of(
                ("status", StatusNames[(int)state.Status]), ("trouble", CallResults.OrNull(state.Trouble)),
                ("unsaved", state.Unsaved), ("loading", state.Loading), ("rejected", CallResults.List(rejected)),
                ("progress", state.Progress is { } total ? ToJson(total) : CallResults.Null),
                ("downloads", CallResults.List(state.Downloads.Select(download => ToJson(download.Value).With("name", download.Key)))));
        }
    }

    /// <summary>Streams the keys of a map's unsaved items, and then the keys that join or leave them.</summary>
    public static async IAsyncEnumerable<Literal> UnsavedKeysAsync(
        LoopPeer peer, ContentHash id, MapTable? table, [EnumeratorCancellation] CancellationToken cancel)
    {
        await foreach (var (added, removed) in peer.Login.States.UnsavedKeysAsync(id, table, cancel).ConfigureAwait(false))
            yield return Literal.Map.Of(("added", CallResults.Texts(added)), ("removed", CallResults.Texts(removed)));
    }

    /// <summary>Returns true if a collection that a page has opened is no longer on this device. Call it on the event loop.</summary>
    public static bool IsClosed(LoopPeer peer, ContentHash id) => !peer.Replicas.Has(peer.Replicas.Redirects.Resolve(id));

    /// <summary>Returns the server's schema for the map or family of a call, or null. Call it on the event loop.</summary>
    public static Literal.Array? SchemaOf(CallArguments call) => call.Has("family") || call.Flag("isOfServer") ? FindSchema(call) : null;

    /// <summary>Streams the results of a live query, and starts it again whenever the server has sent a new schema.</summary>
    public static async IAsyncEnumerable<Literal> RestartOnNewSchemaAsync(
        LoopPeer peer, Func<CancellationToken, IAsyncEnumerable<Literal>> start, [EnumeratorCancellation] CancellationToken cancel)
    {
        while (true)
        {
            Task changed = null!;
            await peer.Loop.InvokeAsync(() => changed = peer.Login.Schemas.Changed).ConfigureAwait(false);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            var results = start(stop.Token).GetAsyncEnumerator(stop.Token);
            await using var disposal = results.ConfigureAwait(false);
            var next = results.MoveNextAsync().AsTask();
            for (; await Task.WhenAny(changed, next).ConfigureAwait(false) == next; next = results.MoveNextAsync().AsTask())
            {
                if (!await next.ConfigureAwait(false)) yield break;
                yield return results.Current;
            }
            await stop.CancelAsync().ConfigureAwait(false);
            await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    // Their callers also run without a login: see LoginLoader.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static IAsyncEnumerable<StoreSyncState> StatesWithServerAsync(LoopPeer peer, CancellationToken cancel) =>
        peer.Login.StoreStates.StatesAsync(cancel);

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static Literal.Array? FindSchema(CallArguments call)
    {
        if (call.Has("family")) return call.Peer.Login.Schemas.Find($"{call.Text("family")}/");
        var collection = call.Peer.Login.Collections.GetValueOrDefault(call.Peer.Replicas.Redirects.Resolve(call.Id("id")));
        return collection is null ? null : call.Peer.Login.Schemas.Find(collection.Name);
    }

    private static void Dismiss(LoopPeer peer, string? name)
    {
        if (name is null) peer.Login.StoreStates.DismissAll();
        else if (peer.Login.Find(name)?.Id is { } id) peer.Login.Dismiss(id);
    }

    private static Literal.Map ToJson(RejectedWrite write) =>
        Literal.Map.Of(("key", write.Key), ("item", CallResults.OrNull(write.Item)), ("removed", write.Item is null), ("reason", write.Reason))
            .WithIf("code", TextOrNone(write.Code)).WithIf("causeTable", TextOrNone(write.CauseTable)).WithIf("column", TextOrNone(write.Column));

    private static Literal? TextOrNone(string? text) => text is null ? null : (Literal)text;

    private static Literal.Map ToJson(DownloadProgress progress) =>
        Literal.Map.Of(("received", progress.Received), ("expected", progress.Expected is { } expected ? expected : CallResults.Null));

    // Starts connecting to the app's server. The web page has already asked the server who is logged in, and passes the answer in the
    // arguments. No login token is passed, because the web worker's JavaScript sends the token itself.
    private static Literal Begin(CallArguments call)
    {
        call.Peer.Login.Schemas.AreWanted = true;
        // All tabs share this peer, so a tab without the option must not turn it off for another.
        if (call.Flag("verifyAllSignatures")) call.Peer.Replicas.VerifiesAllSignatures = true;
        if (call.Flag("isNew")) call.Peer.Login.Reconnect();
        call.Peer.Login.Start(new(call.Text("address")), call.Has("user") ? new LoginMessage.Welcome(call.Text("user"), call.Key("key")) : null);
        if (call.Flag("isExpired")) call.Peer.Login.Expire();
        return CallResults.Null;
    }

    private static readonly string[] AccessNames = ["none", "read", "write"], StatusNames = ["offline", "online", "expired", "otherServer"];
}
