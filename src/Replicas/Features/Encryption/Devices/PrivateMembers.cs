using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

/// <summary>Members of your private objects: your names for them, and repairs after a removal or a theft. An object's handle adds and removes them.</summary>
/// <remarks>Source: docs/sharing.md.</remarks>
public sealed class PrivateMembers
{
    private readonly IPersonHost _host;
    private readonly IObjectHost _objects;
    private readonly Action _throwIfStopped;

    internal PrivateMembers(IPersonHost host, IObjectHost objects, Action throwIfStopped) =>
        (_host, _objects, _throwIfStopped) = (host, objects, throwIfStopped);

    /// <summary>Gives a person a name, which all your devices see and nobody else: <see cref="ObjectMember.Name"/> has it in each private object.</summary>
    /// <param name="person">Key id of the person, as <see cref="ObjectMember.Person"/> has it.</param>
    /// <param name="name">1 to 47 characters. It takes the place of the name that the person had.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">That cannot be a name, or you have given it to somebody else.</exception>
    public Task NameAsync(KeyId person, string name, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        _throwIfStopped();
        return Task.Run(() => ((OwnNotes)_objects.Notes).NameAsync(person, name), cancel).WaitAsync(cancel);
    }

    /// <summary>The outcome that <see cref="RestoreTextsAsync"/> would have. Changes nothing.</summary>
    /// <inheritdoc cref="RestoreTextsAsync"/>
    public Task<MemberUndo> PreviewRestoreTextsAsync(ContentHash id, ContentHash removal, CancellationToken cancel = default) =>
        UndoingAsync(id, undoing => undoing.RestoreTextsAsync([removal], isMeant: false, cancel), cancel);

    /// <summary>Brings back what a removed member wrote before hearing of the removal. The member stays out, and gets no key.</summary>
    /// <remarks>It takes the texts that are here by now. For later ones repeat it with <see cref="MemberUndo.Entry"/> of the answer.</remarks>
    /// <param name="id">The private object.</param>
    /// <param name="removal">The entry that <see cref="ObjectHandle.RemoveMemberAsync"/> or <see cref="ObjectHandle.CloseLinkAsync"/> has answered.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The entry is no removal, or you are no owner.</exception>
    public Task<MemberUndo> RestoreTextsAsync(ContentHash id, ContentHash removal, CancellationToken cancel = default) =>
        UndoingAsync(id, undoing => undoing.RestoreTextsAsync([removal], isMeant: true, cancel), cancel);

    /// <summary>What would come of <see cref="UndoAsync"/>: who would read and write then, and whose contents would count. Changes nothing.</summary>
    /// <param name="id">The private object.</param>
    /// <param name="who">Key id of a person, or of one device of his.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The object is open, or somebody else's.</exception>
    public Task<MemberUndo> PreviewUndoAsync(ContentHash id, KeyId who, CancellationToken cancel = default) =>
        UndoingAsync(id, undoing => undoing.UndoAsync(undoing.Of(who), isMeant: false, cancel: cancel), cancel);

    /// <summary>Undoes what somebody has changed about the members of a private object, such as a thief: only its owners can.</summary>
    /// <remarks>He stays a member himself: <see cref="ObjectHandle.RemoveMemberAsync"/> and <see cref="UserDevices.RemoveAsync"/> send him away.</remarks>
    /// <param name="id">The private object.</param>
    /// <param name="who">Key id of a person, or of one device of his.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">The object is open, or somebody else's.</exception>
    public Task<MemberUndo> UndoAsync(ContentHash id, KeyId who, CancellationToken cancel = default) =>
        UndoingAsync(id, undoing => undoing.UndoAsync(undoing.Of(who), isMeant: true, cancel: cancel), cancel);

    // It reads the whole log from the store.
    private Task<MemberUndo> UndoingAsync(ContentHash id, Func<MemberChangeUndo, Task<MemberUndo>> undo, CancellationToken cancel)
    {
        _throwIfStopped();
        return Task.Run(() => undo(new(_host.Journal, _host.Identity, new(_objects, id))), cancel);
    }
}
