using System.Runtime.CompilerServices;
using Akka.Actor;
using Hhs.Actors.Objects;
using Hhs.Model.Hashing;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Authority;

namespace Hhs.Actors.Node;

/// <summary>Objects of a node by their ids: creating them without a name, listing, naming and deleting them.</summary>
public sealed class NodeObjects
{
    private readonly HhsNode _node;
    private readonly NodeLink _link;

    internal NodeObjects(HhsNode node, NodeLink link) => (_node, _link) = (node, link);

    /// <summary>Ids and entry counts of what is stored here.</summary>
    /// <param name="cancel">Ends the wait. It is nullable only to differ from the released signature.</param>
    public async Task<StoredObjectList> ListAsync(CancellationToken? cancel)
    {
        var objects = await _link.AskAsync<ObjectsProtocol.Objects>(ObjectsProtocol.GetObjects.Instance, cancel: cancel ?? default).ConfigureAwait(false);
        return new(objects.Stored);
    }

    /// <summary>Ids and entry counts of what is stored here.</summary>
    public Task<StoredObjectList> ListAsync() => ListAsync(CancellationToken.None);

    /// <summary>The released signature, for compiled programs. A serializer that goes by its declared type writes empty objects.</summary>
    [EditorBrowsable(Never), OverloadResolutionPriority(-1)]
    public async Task<IReadOnlyList<(ContentHash Id, long Entries)>> ListAsync(CancellationToken cancel = default) =>
        await ListAsync((CancellationToken?)cancel).ConfigureAwait(false);

    /// <summary>Creates an empty object without a name.</summary>
    /// <typeparam name="THandle">The handle of its type, such as <see cref="TextHandle"/>.</typeparam>
    /// <param name="seed">Equal arguments make the same object on every node, except for a private one. With null, nobody can guess the id.</param>
    /// <param name="isPrivate">Whether only its members read it.</param>
    /// <param name="authority">Access rules, see <see cref="CapabilitiesHandle.Require"/>. With null, anybody who knows its id may do anything.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="ArgumentException">That is no handle of a built-in type, or the type takes no authority.</exception>
    public async Task<THandle> CreateAsync<THandle>(
        string? seed = null, bool isPrivate = false, AuthorityRules? authority = null, CancellationToken cancel = default) where THandle : class
    {
        var type = TypeRegistry.BuiltIn.Describe(TypedHandles.TypeIdOf<THandle>())!;
        var create = type.Create(new(seed ?? HhsNode.NewSeed(), null, _node.PublicKey, authority));
        if (authority is not null && AuthorityRules.Read(create) is null) throw new ArgumentException($"{type.Title} takes no authority", nameof(authority));
        var made = await CreateAsync(create, isPrivate, null, cancel).ConfigureAwait(false);
        return await TypedHandles.OfAsync<THandle>(made, CancellationToken.None).ConfigureAwait(false);
    }

    /// <summary>Creates an object of any known type from its create payload. Equal payloads make the same object, except for a private one.</summary>
    /// <param name="createPayload">The payload.</param>
    /// <param name="isPrivate">Whether only its members read it.</param>
    /// <param name="original">The TypeScript version to share it with, see <see cref="OriginalVersion"/>; null for that of the settings.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="ArgumentException">No such version is known here.</exception>
    /// <exception cref="HhsException">Objects of the type cannot be private: spaces, capability objects, those of the TypeScript version.</exception>
    public Task<ObjectHandle> CreateAsync(Literal.Map createPayload, bool isPrivate = false, string? original = null, CancellationToken cancel = default) =>
        _node.CreateAsync(
            new ObjectsProtocol.Create(createPayload) { IsPrivate = isPrivate, Rules = original is null ? null : OriginalVersion.Find(original) }, cancel);

    /// <summary>Looks no longer for an object that is followed and not here yet; one that is here stays.</summary>
    public void Unfollow(ContentHash id) => _link.Node.Tell(new AwaitedActor.Forget(id));

    /// <summary>Gives an object a name at this node, by which SQL, tables and <c>hhs</c> find it. The name is kept over restarts.</summary>
    /// <remarks>An object can have several names. Giving it one that it has changes nothing.</remarks>
    /// <param name="id">The object. It has to be here, and not nested in another.</param>
    /// <param name="name">1 to 128 characters.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">That cannot be a name, or another object has it.</exception>
    /// <exception cref="ObjectNotHereException">The object is not here: wait for a followed one with <see cref="ObjectHandle.WhenHereAsync"/>.</exception>
    public Task NameAsync(ContentHash id, string name, CancellationToken cancel = default) => _node.Device.GiveAsync(name, new(_link, id), cancel);

    /// <summary>The id of the object that has a name at this node; null if none has it.</summary>
    /// <param name="name">The name.</param>
    /// <param name="cancel">Ends the wait.</param>
    public Task<ContentHash?> IdOfAsync(string name, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        _node.ThrowIfStopped();
        return Task.Run(() => new LocalNames(_node.Journal).TryFind(name, out var id) ? id : (ContentHash?)null, cancel);   // a store can take its time
    }

    /// <summary>Deletes an object from this node: its entries, its names, and to whom it is offered. Peers keep theirs.</summary>
    /// <remarks>
    /// An object that is not here is no error. Changes and attachments that no peer has are lost: see <see cref="DropIfSyncedAsync"/>.
    /// Peers that share the object do not bring it back. Opening, following or joining it does, and so does opening its former name.
    /// Readers of its changes get an exception.
    /// </remarks>
    /// <param name="id">The object.</param>
    /// <param name="cancel">Ends the wait before something is deleted.</param>
    /// <exception cref="HhsException">Another object here is judged by it, or the store cannot be written.</exception>
    public Task DropAsync(ContentHash id, CancellationToken cancel = default) => _node.Device.DropAsync(id, cancel);

    /// <summary>Deletes an object as <see cref="DropAsync"/> does, if connected peers show all its changes and attachments now.</summary>
    /// <param name="id">The object.</param>
    /// <param name="cancel">Ends the wait before something is deleted. A relay first gets the attachments that it lacks.</param>
    /// <exception cref="HhsException">This may be the last copy of something. The message names such attachments.</exception>
    public Task DropIfSyncedAsync(ContentHash id, CancellationToken cancel = default) => _node.Device.DropIfSyncedAsync(id, cancel);
}
