using Hhs.Actors.Spaces;
using Hhs.Model.Types.Space;

namespace Hhs.Replicas;

/// <summary>The effect that a user's transaction would have on a <see cref="ServedSpace"/> if the server accepted it now.</summary>
/// <remarks>
/// The transaction is applied after all of the server's entries, whichever version its author saw. <see cref="ServerSeals"/> gives it
/// that same place in the order, so the preview equals the real result. Any thread may read a preview.
/// </remarks>
internal sealed class TransactionPreview
{
    private readonly SpaceState _state;

    private TransactionPreview(SpaceEntry.Transact transaction, Settlement now, SpaceState after, IReadOnlyList<SpaceMember> members, Position heads)
    {
        (_state, StateAfter) = (now.State, after);
        Operations = transaction.Ops.ToLookup(operation => operation.Target.Id, operation => operation.Payload);
        var changed = transaction.Ops.Select(operation => operation.Target).Distinct().ToDictionary(member => member.Id, member => after.Members[member.Entry]);
        Before = SpaceSnapshot.Deferred(members, id => now.Member(id)!, heads, now.OpenCount);
        After = SpaceSnapshot.Deferred(members, id => changed.GetValueOrDefault(id) ?? now.Member(id)!, heads, now.OpenCount);
    }

    public SpaceSnapshot Before { get; }

    public SpaceSnapshot After { get; }

    public SpaceState StateAfter { get; }

    /// <summary>The transaction's operations, by the id of their member.</summary>
    public ILookup<ContentHash, Literal.Map> Operations { get; }

    /// <summary>Previews an entry whose signature is verified. Returns null and sets the reason if the server must refuse the entry.</summary>
    public static TransactionPreview? Of(ReplicatedSpace space, Entry entry, Settlement now, out string reason)
    {
        if (entry.Payload is not Literal.Map payload || payload.Text("action") != "transact") return Refuse(ServedSpace.OnlyTransactions, out reason);
        if (space.ReadTransaction(payload, now, out var malformed) is not { } transaction) return Refuse(malformed.Detail, out reason);
        // Replicas evaluate such a condition in the transaction's own history, so its result could differ from the preview.
        if (transaction.Require.Any(condition => condition.Capabilities.Any()))
            return Refuse("a space of the server takes no conditions on permissions", out reason);

        var (verdict, after) = space.Preview(transaction, entry.Hash, now);
        var explanation = new Explanation(entry.Hash, "transact", transaction.Author, verdict, IsFinal: true)
        {
            Require = ((Literal.Array)payload["require"]!).Items.ToArray(),
        };
        reason = SpaceText.Reason(explanation, SpaceText.NamesIn(space));
        if (!verdict.IsLive) return null;
        SpaceMember[] members = [.. now.Members.Select(member => SpaceMember.Of(member.Id, member.Name, member.Type.TypeId))];
        return new(transaction, now, after, members, space.Scope.Log.Frontier);
    }

    /// <summary>Returns true if no member has changed between two previews. Seals and permissions do not change a member.</summary>
    public bool HasSameBasis(TransactionPreview other) => ReferenceEquals(_state.Members, other._state.Members);

    private static TransactionPreview? Refuse(string text, out string reason)
    {
        reason = text;
        return null;
    }
}
