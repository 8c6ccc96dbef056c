namespace Hhs.Replicas;

/// <summary>Commands for a move, which replaces a private object with a copy.</summary>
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

    /// <summary>The error for a write to a space with rules that has a notice. A change of the phrase never moves such a space.</summary>
    public static readonly Reject Upgraded = new(RejectCode.InvalidOperation, $"the space is read-only: {UpgradeRecord.Advice}");

    /// <summary>The error for a write to a space with rules that has no notice.</summary>
    public static readonly Reject NotUpgraded = new(RejectCode.InvalidOperation, $"a space with rules is read-only: {MessageHints.UpgradeSpace}");

    /// <summary>Command that adds a member to the copy, together with her <see cref="PaperDevice"/>.</summary>
    /// <param name="Changes">The changes that add the member and her real devices, in their payload form.</param>
    /// <param name="Paper">The paper device's card. It needs an entry of its own, or lists would show it as a device that nobody knows.</param>
    public sealed record AddWithPaper(Literal.Array Changes, Card Paper) : IMemberCommand
    {
        /// <inheritdoc/>
        public IEnumerable<Literal.Map>? Entries(MemberView members, Func<DagVersion> on, out Reject why) =>
            new MemberMessages.Decide(Changes).Entries(members, on, out why)?.Concat(PaperEntries(members, on));

        private IEnumerable<Literal.Map> PaperEntries(MemberView members, Func<DagVersion> on)
        {
            yield return PaperDevice.Entry(members.Outer, members.WritingKey, Paper, on());
            foreach (var keys in members.Entries(null, [], on)) yield return keys;
        }
    }
}
