using Hhs.Actors.Journal;
using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

// The names that objects have at this node.
public sealed partial class HhsNode
{
    /// <summary>Gives an object a name at this node, by which SQL, tables and <c>hhs</c> find it. The name is kept over restarts.</summary>
    /// <remarks>An object can have several names. Giving it one that it has changes nothing.</remarks>
    /// <param name="id">The object. It has to be here, and not nested in another.</param>
    /// <param name="name">1 to 128 characters.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">That cannot be a name, or another object has it.</exception>
    /// <exception cref="ObjectNotHereException">The object is not here: wait for a followed one with <see cref="ObjectHandle.WhenHereAsync"/>.</exception>
    public Task NameAsync(ContentHash id, string name, CancellationToken cancel = default) => Device.GiveAsync(name, new(_link, id), cancel);

    /// <summary>The id of the object that has a name at this node; null if none has it.</summary>
    /// <param name="name">The name.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<ContentHash?> IdOfAsync(string name, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        ThrowIfStopped();
        return Task.Run(() => new LocalNames(Journal).TryFind(name, out var id) ? id : (ContentHash?)null, cancel);   // a store can take its time
    }

    // Only a seed from this node's own code counts: a stranger chooses that of a space which comes by sync.
    private void KeepSeed(string seed, ContentHash space)
    {
        if (LocalNames.WhyNot(seed) is not null) return;
        try
        {
            var seeds = LocalNames.OfSeeds(Journal);
            if (!seeds.TryFind(seed, out var first) || !Journal.Contains(first, first)) seeds.Give(seed, space);
        }
        catch (JournalException)   // a space that is there opens on a full disk, too
        {
        }
    }
}
