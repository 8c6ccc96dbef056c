using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Shows a server the transactions that users offer to a <see cref="ServedSpace"/>, and seals the accepted ones.</summary>
/// <param name="asksApp">False if the app has no check, so that the preconditions alone decide.</param>
internal sealed class SpacePreview(bool asksApp) : IWritePreview
{
    public ProposedWrite Of(ReplicatedObject target, Entry entry)
    {
        var space = (ReplicatedSpace)target;
        return Of(space, entry, space.Settle(space.Scope.Log.FrontierVersion), out _);
    }

    /// <summary>Previews a transaction that follows a given state. <paramref name="after"/> is null if the transaction cannot be applied.</summary>
    public ProposedWrite Of(ReplicatedSpace space, Entry entry, Settlement before, out Settlement? after)
    {
        var preview = TransactionPreview.Of(space, entry, before, out string reason);
        after = preview is null ? null : before.With(preview.StateAfter);
        if (preview is null) return new([], [new("", reason)]);
        return new(asksApp ? [new ProposedTransaction(entry.Hash, preview)] : [], []);
    }

    public IWriteForecast Forecast(ReplicatedObject target, Entry refused) => new SpaceForecast((ReplicatedSpace)target, this);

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
