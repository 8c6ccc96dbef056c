using System.Buffers;
using System.Runtime.CompilerServices;
using Hhs.Actors.Node;
using Hhs.Model.Json;
using Hhs.Protocols.Presence;
using static Hhs.Peer.Calls.PageCall;

namespace Hhs.Peer.Calls;

/// <summary>Presence in pages.</summary>
/// <remarks>A page is shown as long as it listens. So a tab that is closed or killed is gone with its listeners, and needs no last word.</remarks>
internal static class PresenceCalls
{
    public static readonly IReadOnlyList<PageCall> All =
    [
        // value: all that the page shows; without it, nothing.
        Idempotent("presence.set", SetAsync),
    ];

    /// <summary>The people. The first news has all and <c>isWhole</c>; each later one has those that came or changed, and those that are gone.</summary>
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
                if (peer.PresenceOfPages.GetValueOrDefault(name) != presence) return;   // the page listens anew
                peer.PresenceOfPages.Remove(name);
                presence.Leave();
            });
        }
    }

    // A page that does not listen here yet sets its value again when it hears the first news.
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
