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
    public static async Task<Literal> WriteAsync(Call call, Func<ObjectHandle, Task<ContentHash>> write)
    {
        var handle = await call.ObjectAsync().ConfigureAwait(false);
        if (call.At is null)
        {
            var made = await write(handle).ConfigureAwait(false);
            return made == default ? Told.Version(Position.Empty) : Told.Version([made]);
        }
        string by = call.Text("by");
        var written = call.Peer.WrittenByPages;
        handle = Shown(call, handle);
        await write(handle).ConfigureAwait(false);
        written.Remove(by);
        written.Add(by, handle.Version!);
        if (written.Count > PagesMax) written.RemoveAt(0);   // Forget the least recent writer, which has long since received its own writes.
        return Told.Version(handle.Version!);
    }

    /// <summary>Returns a handle at the version that the page shows, or at the latest version if the call names none.</summary>
    public static async Task<ObjectHandle> ShownAsync(Call call) => Shown(call, await call.ObjectAsync().ConfigureAwait(false));

    private static ObjectHandle Shown(Call call, ObjectHandle handle)
    {
        if (call.At is not { } shown) return handle;
        return handle.At(call.TextOrNothing("by") is { } by && call.Peer.WrittenByPages.TryGetValue(by, out var own) ? Position.Of([.. shown, .. own]) : shown);
    }

    private const int PagesMax = 1024;
}
