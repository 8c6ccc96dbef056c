using Hhs.Actors.Node;

namespace Hhs.Peer;

/// <summary>Applies index-based edits to the version of an object that a web page displays, so that newer changes do not shift the indices.</summary>
/// <remarks>
/// The page passes the displayed version in <c>at</c>, and its own id in <c>by</c>.
/// A page may edit again before it is notified of its previous edit.
/// So the peer remembers each page's last write, and adds that write to the displayed version.
/// </remarks>
internal static class ShownVersions
{
    /// <summary>Writes at the version that the page shows, or at the latest version if the call names none. Returns the resulting version.</summary>
    /// <param name="call">The call.</param>
    /// <param name="write">Performs the write, and returns the id of the new entry.</param>
    public static async Task<Literal> WriteAsync(CallArguments call, Func<ObjectHandle, Task<ContentHash>> write)
    {
        var handle = await call.GetObjectAsync().ConfigureAwait(false);
        if (call.At is null)
        {
            var entry = await write(handle).ConfigureAwait(false);
            return entry == default ? CallResults.Version(Position.Empty) : CallResults.Version([entry]);
        }
        string pageId = call.Text("by");
        var lastWrites = call.Peer.LastWriteByPage;
        handle = AtShownVersion(call, handle);
        await write(handle).ConfigureAwait(false);
        lastWrites.Remove(pageId);
        lastWrites.Add(pageId, handle.Version!);
        // To limit memory, forget the web page with the oldest last write.
        // This is safe, because that page was notified of its write long ago. So the version that the page displays already includes the write.
        if (lastWrites.Count > PagesMax) lastWrites.RemoveAt(0);
        return CallResults.Version(handle.Version!);
    }

    /// <summary>Returns a handle at the version that the page shows, or at the latest version if the call names none.</summary>
    public static async Task<ObjectHandle> GetObjectAsync(CallArguments call) => AtShownVersion(call, await call.GetObjectAsync().ConfigureAwait(false));

    private static ObjectHandle AtShownVersion(CallArguments call, ObjectHandle handle)
    {
        if (call.At is not { } shown) return handle;
        return handle.At(call.TextOrNull("by") is { } pageId && call.Peer.LastWriteByPage.TryGetValue(pageId, out var ownWrite)
            ? Position.Of([.. shown, .. ownWrite])
            : shown);
    }

    private const int PagesMax = 1024;
}
