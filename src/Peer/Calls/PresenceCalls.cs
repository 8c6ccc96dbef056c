using System.Buffers;
using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Protocols.Presence;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Page calls for presence.</summary>
/// <remarks>
/// A page is present for as long as it listens. So a tab that is closed or killed disappears with its listeners, without sending a message.
/// </remarks>
internal static class PresenceCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        // The argument 'value' is the page's complete presence value. Without it, the value is cleared.
        Idempotent("presence.set", SetAsync),
    ];

    /// <summary>Returns the changes of the people who are present.</summary>
    /// <remarks>The first update lists all people and sets <c>isWhole</c>. Each later update lists the people who joined, changed or left.</remarks>
    public static async IAsyncEnumerable<Literal> ChangesAsync(Call call, ObjectHandle handle, [EnumeratorCancellation] CancellationToken cancel)
    {
        var (peer, name, presence) = (call.Peer, call.Text("session"), new ObjectPresence(handle, SessionOf(call)));
        await peer.Loop.DoAsync(() =>
        {
            if (peer.PresenceOfPages.Remove(name, out var before)) before.Leave();
            peer.PresenceOfPages[name] = presence;
        }).ConfigureAwait(false);
        try
        {
            Dictionary<PresenceSession, Present>? told = null;
            await foreach (var people in presence.WatchAsync(cancel).ConfigureAwait(false))
            {
                var now = people.ToDictionary(one => one.Session);
                var changed = people.Where(one => !ReferenceEquals(one, told?.GetValueOrDefault(one.Session))).Select(presence.PersonOf);
                var gone = told?.Keys.Where(session => !now.ContainsKey(session)).Select(session => session.ToString()) ?? [];
                yield return Literal.Map.Of(("isWhole", told is null), ("changed", Told.List(changed.Select(Tell))), ("gone", Told.Texts(gone)));
                told = now;
            }
        }
        finally
        {
            peer.Loop.Post(() =>
            {
                // The page has started a new listener, which has replaced this one.
                if (peer.PresenceOfPages.GetValueOrDefault(name) != presence) return;
                peer.PresenceOfPages.Remove(name);
                presence.Leave();
            });
        }
    }

    // The call is ignored if the page is not listening yet. The page sets its value again when it receives the first update.
    private static async Task<Literal> SetAsync(Call call)
    {
        var value = call.Has("value") ? call.Map("value") : null;
        if (!call.Peer.PresenceOfPages.TryGetValue(call.Text("session"), out var presence)) return Told.Nothing;
        return await Told.DoneAsync(presence.ChangeAsync(_ => value, default)).ConfigureAwait(false);
    }

    private static PresenceSession SessionOf(Call call)
    {
        Span<byte> bytes = stackalloc byte[PresenceSession.Length];
        bool isRead = Convert.FromHexString(call.Text("session"), bytes, out _, out int length) == OperationStatus.Done && length == bytes.Length;
        return isRead ? PresenceSession.Read(bytes) : throw Call.Wrong("session", "is to be 32 hexadecimal digits");
    }

    private static Literal Tell(PresentPerson one) => Literal.Map.Of(("session", one.Session), ("isMe", one.IsMe), ("value", one.Value));
}
