using Hhs.Model.Hashing;

namespace Hhs.Actors.Node;

// Deleting objects. Source: docs/deleting.md.
public sealed partial class HhsNode
{
    /// <summary>Deletes an object from this node: its entries, its names, and to whom it is offered. Peers keep theirs.</summary>
    /// <remarks>
    /// An object that is not here is no error. Changes and attachments that no peer has are lost: see <see cref="DropIfSyncedAsync"/>.
    /// Peers that share the object do not bring it back. Opening, following or joining it does, and so does opening a collection by its former name.
    /// Readers of its changes get an exception.
    /// </remarks>
    /// <param name="id">The object.</param>
    /// <param name="cancel">Ends the wait before something is deleted.</param>
    /// <exception cref="HhsException">Another object here is judged by it, or the store cannot be written.</exception>
    public Task DropAsync(ContentHash id, CancellationToken cancel = default) => Device.DropAsync(id, cancel);

    /// <summary>Deletes an object as <see cref="DropAsync"/> does, if connected peers show all its changes and attachments now.</summary>
    /// <param name="id">The object.</param>
    /// <param name="cancel">Ends the wait before something is deleted. A relay first gets the attachments that it lacks.</param>
    /// <exception cref="HhsException">This may be the last copy of something. The message names such attachments.</exception>
    public Task DropIfSyncedAsync(ContentHash id, CancellationToken cancel = default) => Device.DropIfSyncedAsync(id, cancel);
}
