using Hhs.Actors.Private;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Json;

namespace Hhs.Actors.Objects;

/// <summary>Commands for the move notice, which says that a private object was replaced by another object.</summary>
/// <remarks>Source: docs/protocol/private.md#reading.</remarks>
internal static class MoveMessages
{
    /// <summary>Command that writes a notice that another object replaces this one, unless that notice already exists.</summary>
    /// <param name="To">The object that replaces this one.</param>
    public sealed record Move(ContentHash To) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why)
        {
            why = default;
            return members.Moves.Any(move => move.To == To) ? [] : members.Move(To, on);
        }
    }

    /// <summary>Returns the error for a write to an object that was replaced by the object <paramref name="to"/>.</summary>
    public static Reject Refusal(ContentHash to) =>
        new(RejectCode.InvalidOperation, $"the object is read-only: its owner has a new recovery phrase, and the object has moved to {to}");
}
