using System.Runtime.CompilerServices;
using Hhs.Replicas;

namespace Hhs.Actors.Node;

/// <summary>
/// Operations on the members of your private objects: naming them, sharing the ownership, and repairing an object after a removal or theft.
/// To add or remove members, use the object's handle.
/// </summary>
/// <remarks>Source: docs/peer-to-peer/sharing.md.</remarks>
public sealed class PrivateMembers
{
    private readonly Func<CancellationToken, Task<(IPersonHost Host, IObjectHost Objects)>> _openHost;
    private readonly CallScope _scope = CallScope.Direct;

    internal PrivateMembers(IPersonHost host, IObjectHost objects, Action throwIfStopped) => _openHost = _ =>
    {
        throwIfStopped();
        return Task.FromResult((host, objects));
    };

    /// <summary>Creates an instance for a host whose store may still be opening.</summary>
    internal PrivateMembers(Func<CancellationToken, Task<(IPersonHost, IObjectHost)>> openHost, CallScope scope) => (_openHost, _scope) = (openHost, scope);

    /// <summary>Creates an empty private object that you own together with others. Owners cannot be added or removed later.</summary>
    /// <remarks>Afterwards, open it by its name as usual, with <c>isPrivate: true</c>. The other owners join it by an invitation.</remarks>
    /// <typeparam name="THandle">The handle class of the object's type. A map and a list are a <see cref="RecordHandle"/>.</typeparam>
    /// <param name="name">The object's name on this device.</param>
    /// <param name="ownerCards">The results of <see cref="UserDevices.OwnerCardAsync"/> on the devices of up to seven other people.</param>
    /// <param name="cancel">Cancels the call before anything is stored.</param>
    /// <exception cref="HhsException">The name is invalid or taken, the type cannot be private, a card is invalid, or there are too many owners.</exception>
    public Task<THandle> CreateAsync<THandle>(string name, IReadOnlyCollection<string> ownerCards, CancellationToken cancel = default) where THandle : class
    {
        ArgumentNullException.ThrowIfNull(name);
        var cards = ArgumentChecks.CopyNotNull(ownerCards);
        var type = TypeRegistry.BuiltIn.Describe(TypedHandles.TypeIdOf<THandle>())!;
        var begun = new StrongBox<ContentHash>();
        return WithHostAsync(async (host, _) =>
        {
            var create = type.Create(new(SystemRandom.NewSeed(), null, host.Identity.PublicKey));
            var created = await new SharedOwnership(host).CreateAsync(name, create, cards, cancel, begun).ConfigureAwait(false);
            return await TypedHandles.OfAsync<THandle>(_scope.ForApp(created), CancellationToken.None).ConfigureAwait(false);
        }, cancel);
    }

    /// <summary>Gives a person a name that only your devices see. It appears as <see cref="ObjectMember.Name"/> in every private object.</summary>
    /// <param name="person">The person's key id, from <see cref="ObjectMember.Person"/>.</param>
    /// <param name="name">The name, with 1 to 47 characters. It replaces the person's previous name.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The name is invalid, or you have given it to somebody else.</exception>
    public Task NameAsync(KeyId person, string name, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        return WithHostAsync((_, objects) => ((OwnNotes)objects.Notes).NameAsync(person, name), cancel).WaitAsync(cancel);
    }

    /// <summary>The outcome that <see cref="RestoreTextsAsync"/> would have. Changes nothing.</summary>
    /// <inheritdoc cref="RestoreTextsAsync"/>
    public Task<MemberUndo> PreviewRestoreTextsAsync(ContentHash id, ContentHash removal, CancellationToken cancel = default) =>
        RunUndoAsync(id, undoer => undoer.RestoreTextsAsync([removal], commit: false, cancel), cancel);

    /// <summary>
    /// Restores the changes that a removed member wrote before learning of the removal, which are otherwise ignored.
    /// The member stays removed, and gets no new encryption key.
    /// </summary>
    /// <remarks>
    /// It restores the changes that have arrived so far. For changes that arrive later, call it again with the result's <see cref="MemberUndo.Entry"/>.
    /// </remarks>
    /// <param name="id">The private object.</param>
    /// <param name="removal">The entry that <see cref="ObjectHandle.RemoveMemberAsync"/> or <see cref="ObjectHandle.CloseLinkAsync"/> returned.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The entry is not a removal, or you are not an owner.</exception>
    public Task<MemberUndo> RestoreTextsAsync(ContentHash id, ContentHash removal, CancellationToken cancel = default) =>
        RunUndoAsync(id, undoer => undoer.RestoreTextsAsync([removal], commit: true, cancel), cancel);

    /// <summary>
    /// Previews <see cref="UndoAsync"/> without changing anything. Returns the resulting members, and the edits that would become valid or be ignored.
    /// </summary>
    /// <param name="id">The private object.</param>
    /// <param name="who">The key id of a person, or of one of that person's devices.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The object is not private, or you are not an owner.</exception>
    public Task<MemberUndo> PreviewUndoAsync(ContentHash id, KeyId who, CancellationToken cancel = default) =>
        RunUndoAsync(id, undoer => undoer.UndoAsync(undoer.EntriesOf(who), commit: false, cancel: cancel), cancel);

    /// <summary>Undoes the membership changes that a person or device, such as a stolen one, has made in a private object. Only owners can do this.</summary>
    /// <remarks>
    /// The person or device stays a member. To remove it, call <see cref="ObjectHandle.RemoveMemberAsync"/> or <see cref="UserDevices.RemoveAsync"/>.
    /// </remarks>
    /// <param name="id">The private object.</param>
    /// <param name="who">The key id of a person, or of one of that person's devices.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="HhsException">The object is not private, or you are not an owner.</exception>
    public Task<MemberUndo> UndoAsync(ContentHash id, KeyId who, CancellationToken cancel = default) =>
        RunUndoAsync(id, undoer => undoer.UndoAsync(undoer.EntriesOf(who), commit: true, cancel: cancel), cancel);

    private Task<MemberUndo> RunUndoAsync(ContentHash id, Func<MemberChangeUndo, Task<MemberUndo>> undo, CancellationToken cancel) =>
        WithHostAsync((host, objects) => undo(new(host.Journal, host.Identity, new(objects, id))), cancel);

    // Runs on the thread pool, because reading the store may block.
    private Task<T> WithHostAsync<T>(Func<IPersonHost, IObjectHost, Task<T>> work, CancellationToken cancel) => _scope.RunToEndAsync(stop =>
    {
        var opening = _openHost(stop);
        return Task.Run(async () =>
        {
            var (host, objects) = await opening.ConfigureAwait(false);
            return await work(host, objects).ConfigureAwait(false);
        }, stop);
    }, cancel);
}
