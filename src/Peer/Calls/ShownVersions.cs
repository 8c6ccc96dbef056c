using Hhs.Actors.Node;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Peer.Calls;

/// <summary>Applies index-based edits at the version that a page shows, so that newer changes do not shift the indices.</summary>
/// <remarks>
/// The page passes the version that it shows in <c>at</c>. The page's own later writes are added to that version, because the page may write again
/// before it receives them. The peer remembers each page's last write under the id that the page passes in <c>by</c>.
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
        if (lastWrites.Count > PagesMax) lastWrites.RemoveAt(0);   // Forget the least recent writer, which has long since received its own writes.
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
