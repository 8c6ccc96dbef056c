using System.Text;
using Hhs.Actors.Objects;
using Hhs.Login;
using Hhs.Model.Types.Authority;
using Hhs.Model.Types.Space;

namespace Hhs.Hosting;

/// <summary>Writes the corrections of one <see cref="HistoryRepair"/>, and collects its findings.</summary>
internal sealed class RepairWriter(MergedEntries merged)
{
    public List<RepairFinding> Findings { get; } = [];

    private ReplicatedObject Target => merged.Local.Replica.Object!;

    /// <summary>Writes an operation after all entries. Returns false if the object refuses it.</summary>
    public bool TryWrite(Literal.Map operation, string nonce)
    {
        var payload = operation.With(GuardedObject.Nonce, nonce);
        IObjectCommand command = Target is ReplicatedSpace ? new SpaceMessages.Write(payload) : new ObjectMessages.Operation(payload);
        return merged.Local.Write([command], merged.Server).Refused is null;
    }

    /// <summary>Repeats an entry's operation directly after that entry. A server that does so again after another restore writes the same entry.</summary>
    public bool TryRepeat(int entry)
    {
        var (target, log) = ((GuardedObject)Target, Target.Scope.Log);
        var operation = GuardedObject.WithoutEnvelope(target.Scope.PayloadOf(entry)).With(GuardedObject.Nonce, Corrections.NonceFor(target, entry));
        var after = log.VersionOf(entry);
        return merged.Local.Judge([Entry.Make(target.Sign(operation, after, merged.Server), log.PositionOf(after))]).Refused.Count == 0;
    }

    /// <summary>Reports a write by its entries.</summary>
    public void Report(RepairOutcome outcome, params IReadOnlyList<int> entries)
    {
        var operation = GuardedObject.WithoutEnvelope(Target.Scope.PayloadOf(entries[0])).Without(SpacePayloads.PublicKeyField);
        Findings.Add(new(outcome, [.. entries.Select(Target.Scope.Log.HashOf).Order()], Encoding.UTF8.GetString(JsonText.Write(operation))));
    }
}
