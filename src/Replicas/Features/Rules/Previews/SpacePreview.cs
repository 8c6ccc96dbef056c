using Hhs.Actors.Objects;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Types;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>Shows a server the transactions that users offer to a <see cref="ServedSpace"/>, and seals the accepted ones.</summary>
/// <param name="asksApp">False if the app has no check, so that the preconditions alone decide.</param>
internal sealed class SpacePreview(bool asksApp) : IWritePreview
{
    public ProposedWrite Of(ReplicatedObject target, Entry entry)
    {
        if (TransactionPreview.Of((ReplicatedSpace)target, entry, out string reason) is not { } preview) return new([], [new("", reason)]);
        return new(asksApp ? [new ProposedTransaction(entry.Hash, preview)] : [], []);
    }

    // A transaction is judged at the server's heads, so its refused predecessors make no difference.
    public ProposedWrite? OfDescendant(ReplicatedObject target, Entry entry, IReadOnlyList<Entry> refused) => Of(target, entry);

    public void AroundAdmission(LocalObject local, SecretKey identity) => ServerSeals.SealHeads(local, identity);

    public void AfterHistory(LocalObject local, SecretKey identity) => ServerSeals.AfterHistory(local, identity);
}

/// <summary>A transaction that the app must approve as a whole. The verdict holds until a member of the space changes.</summary>
internal sealed record ProposedTransaction(ContentHash Entry, TransactionPreview Preview) : IProposedChange
{
    public string Key => "";

    public bool Equals(ProposedTransaction? other) => other is not null && Entry == other.Entry && Preview.HasSameBasis(other.Preview);

    public override int GetHashCode() => Entry.GetHashCode();
}
