using System.Buffers;
using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Protocols;
using static Hhs.Peer.PageCall;

namespace Hhs.Peer;

/// <summary>Handles the calls that a web page makes for presence, which shows who currently has an object open.</summary>
/// <remarks>
/// A page counts as present for as long as it has a presence listener. Closing or killing a tab ends its listeners, so the tab needs no goodbye message.
/// </remarks>
internal static class PresenceCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        // The argument 'value' is the page's complete presence value. Without it, the value is cleared.
        Idempotent("presence.set", SetAsync),
    ];

    /// <summary>Returns a stream of updates about the people who currently have the object open.</summary>
    /// <remarks>The first update lists all people and sets <c>isWhole</c>. Each later update lists the people who joined, changed or left.</remarks>
    public static async IAsyncEnumerable<Literal> ChangesAsync(CallArguments call, ObjectHandle handle, [EnumeratorCancellation] CancellationToken cancel)
    {
        var (peer, name, presence) = (call.Peer, call.Text("session"), new ObjectPresence(handle, ParseSession(call)));
        await peer.Loop.InvokeAsync(() =>
        {
            if (peer.PresenceByPage.Remove(name, out var replaced)) replaced.Leave();
            peer.PresenceByPage[name] = presence;
        }).ConfigureAwait(false);
        try
        {
            Dictionary<PresenceSession, PresentSession>? previous = null;
            await foreach (var people in presence.WatchAsync(cancel).ConfigureAwait(false))
            {
                var current = people.ToDictionary(person => person.Session);
                var changed = people.Where(person => !ReferenceEquals(person, previous?.GetValueOrDefault(person.Session))).Select(presence.PersonOf);
                var gone = previous?.Keys.Where(session => !current.ContainsKey(session)).Select(session => session.ToString()) ?? [];
                yield return Literal.Map.Of(("isWhole", previous is null), ("changed", CallResults.List(changed.Select(ToJson))),
                    ("gone", CallResults.Texts(gone)));
                previous = current;
            }
        }
        finally
        {
            peer.Loop.Post(() =>
            {
                // Skip the cleanup if the web page has already replaced this listener with a new one.
                if (peer.PresenceByPage.GetValueOrDefault(name) != presence) return;
                peer.PresenceByPage.Remove(name);
                presence.Leave();
            });
        }
    }

    // Sets the web page's presence value. The call is ignored if the page has no presence listener yet.
    // Nothing is lost, because the page sets its value again when its listener receives the first update.
    private static async Task<Literal> SetAsync(CallArguments call)
    {
        var value = call.Has("value") ? call.Map("value") : null;
        if (!call.Peer.PresenceByPage.TryGetValue(call.Text("session"), out var presence)) return CallResults.Null;
        return await CallResults.DoneAsync(presence.ChangeAsync(_ => value, default)).ConfigureAwait(false);
    }

    private static PresenceSession ParseSession(CallArguments call)
    {
        Span<byte> bytes = stackalloc byte[PresenceSession.Length];
        bool isRead = Convert.FromHexString(call.Text("session"), bytes, out _, out int length) == OperationStatus.Done && length == bytes.Length;
        return isRead ? PresenceSession.Read(bytes) : throw CallArguments.InvalidArgument("session", "is to be 32 hexadecimal digits");
    }

    private static Literal ToJson(PresentPerson person) => Literal.Map.Of(("session", person.Session), ("isMe", person.IsMe), ("value", person.Value));
}
