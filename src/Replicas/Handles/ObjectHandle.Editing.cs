using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;

namespace Hhs.Actors.Node;

public sealed partial class ObjectHandle
{
    /// <summary>What has changed since a version, and the frontier of the root's log. A private object's frontier has the grants that a write needs.</summary>
    /// <param name="version">The version.</param>
    /// <param name="wasFrontier">See <see cref="ObjectMessages.Since.WasFrontier"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    internal async Task<ObjectMessages.Changed> ChangedSinceAsync(Position version, bool wasFrontier, CancellationToken cancel)
    {
        var since = new ObjectMessages.Since(Whole(new ObjectMessages.Changes()), version) { WasFrontier = wasFrontier };
        var answer = (await SendAsync<ObjectProtocol.Answered>(new ObjectProtocol.Ask(since), cancel).ConfigureAwait(false)).Value;
        return answer is Reject why ? throw new HhsException(why) : (ObjectMessages.Changed)answer;
    }

    /// <summary>A handle at a version goes on from an entry that an earlier attempt has written there.</summary>
    internal void HasWritten(ContentHash entry) => _seen!.Add(entry);
}
