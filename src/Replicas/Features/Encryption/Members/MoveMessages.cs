using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Actors.Objects;

/// <summary>Commands and questions about the note that a private object goes on as another one.</summary>
/// <remarks>Source: docs/protocol/private.md#reading.</remarks>
internal static class MoveMessages
{
    /// <summary>Writes the note; nothing where it stands already.</summary>
    /// <param name="To">The object that this one goes on as.</param>
    public sealed record Move(ContentHash To) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberSide members, Func<DagVersion> on, out Reject why)
        {
            why = default;
            return members.Moves.Any(move => move.To == To) ? [] : members.Move(To, on);
        }
    }

    /// <summary>Refusal of a write into an object that has moved.</summary>
    public static Reject Refusal(ContentHash to) =>
        new(RejectCode.InvalidOperation, $"the object is read-only: its owner has a new recovery phrase, and it goes on as {to}");
}
