using Hhs.Actors.Node;
using Hhs.Model.Dag;
using Hhs.Model.Hashing;
using Hhs.Model.Json;

namespace Hhs.Peer.Calls;

/// <summary>Writes at positions of what a page shows, whatever has come since.</summary>
/// <remarks>
/// The page names the version that it shows (<c>at</c>). What it has written since counts as seen, too: the peer keeps the last of that by the name that the
/// page gives itself (<c>by</c>), since it may write again before it has heard of it.
/// </remarks>
internal static class ShownVersions
{
    /// <summary>Writes at the version that the page shows, or at all that is known where it names none; answers the version that this made.</summary>
    /// <param name="call">The call.</param>
    /// <param name="write">Writes, and answers the entry.</param>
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
        if (written.Count > PagesMax) written.RemoveAt(0);   // it has heard of all that it wrote long ago
        return Told.Version(handle.Version!);
    }

    /// <summary>The object at the version that the page shows, or at all that is known where it names none.</summary>
    public static async Task<ObjectHandle> ShownAsync(Call call) => Shown(call, await call.ObjectAsync().ConfigureAwait(false));

    private static ObjectHandle Shown(Call call, ObjectHandle handle)
    {
        if (call.At is not { } shown) return handle;
        return handle.At(call.TextOrNothing("by") is { } by && call.Peer.WrittenByPages.TryGetValue(by, out var own) ? Position.Of([.. shown, .. own]) : shown);
    }

    private const int PagesMax = 1024;
}
