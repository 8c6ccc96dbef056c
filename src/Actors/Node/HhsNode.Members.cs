using Hhs.Model.Hashing;
using Hhs.Model.Identity;

namespace Hhs.Actors.Node;

// Names of people, and the late texts of removed members. Source: docs/sharing.md.
public sealed partial class HhsNode
{
    /// <summary>Gives a person a name, which all your devices see and nobody else: <see cref="ObjectMember.Name"/> has it in each private object.</summary>
    /// <param name="person">Key id of the person, as <see cref="ObjectMember.Person"/> has it.</param>
    /// <param name="name">1 to 47 characters. It takes the place of the name that the person had.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <exception cref="HhsException">That cannot be a name, or you have given it to somebody else.</exception>
    public Task NamePersonAsync(KeyId person, string name, CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(name);
        ThrowIfStopped();
        return Task.Run(() => Owed.Notes.NameAsync(person, name), cancel).WaitAsync(cancel);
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

    // It reads the whole log from the store.
    private Task<MemberUndo> UndoingAsync(ContentHash id, Func<MemberChangeUndo, Task<MemberUndo>> undo, CancellationToken cancel)
    {
        ThrowIfStopped();
        return Task.Run(() => undo(new(Journal, _ready.Identity, new(_link, id))), cancel);
    }
}
