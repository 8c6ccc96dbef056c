using System.Runtime.CompilerServices;
using Hhs.Actors.Collections;
using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Settling;
using Hhs.Model.Types.Space;
using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Replays the unsaved transactions of a <see cref="ServedSpace"/>. Each is signed again as a whole, or rejected if a precondition fails.</summary>
/// <remarks>A replayed transaction records its first entry, so an app can follow it by the hash that it got when it wrote the transaction.</remarks>
internal sealed class SpaceReplayRules : IReplayRules
{
    private readonly ConditionalWeakTable<ReplayWriter, OperationIdMap> _ids = [];

    public bool WritesAtHeads => true;

    public string? AuthorOf(ReplicatedObject source, int entry) => source.Scope.PayloadOf(entry).Text(SignedPayload.Author);

    public string WriteIdOf(ReplicatedObject source, int entry) =>
        WriteIds.OfTransaction(source.Scope.PayloadOf(entry), source.Scope.Log.HashOf(entry));

    // The server seals each transaction that it stores, so a later revocation cannot affect it.
    public Func<int, bool> FindIgnored(ReplicatedObject source) => _ => false;

    public IEnumerable<(int Entry, RejectedWrite Write)> FindRolledBack(ReplicatedObject source, IReadOnlyCollection<string> keys)
    {
        var space = (ReplicatedSpace)source;
        var now = space.Settle(space.Scope.Log.FrontierVersion);
        return from entry in now.State.Open.Keys.Order()
               where now.IsFinal(entry) && keys.Contains(AuthorOf(space, entry))
               let intent = IntentOf(space, entry)
               // A restored server can have both a transaction and its replay. If one counts, none is rejected.
               where space.LiveEntryOf(intent.Original) is null
               select (entry, intent.ToRejected(Restored));
    }

    public IReadOnlyList<WriteIntent> Read(ReplicatedObject source, int entry) =>
        source.Scope.PayloadOf(entry).Text("action") == "transact" ? [IntentOf((ReplicatedSpace)source, entry)] : [];

    public void Write(IReadOnlyList<WriteIntent> intents, ReplayWriter writer)
    {
        var ids = _ids.GetValue(writer, _ => new());
        foreach (var intent in intents.Cast<TransactionIntent>())
        {
            var payload = SpacePayloads.WithOriginal(ids.Translate(intent.Payload), intent.Original);
            if (writer.TryWrite(new SpaceMessages.Write(payload)) is { } refused) writer.Reject(intent, ReasonOf(refused, writer));
            else ids.Add(payload, intent.Entry, writer.Replayed[intent.Entry][^1]);
        }
    }

    // Later transactions can refer to the list elements that this one has inserted.
    public void OnAdopted(IReadOnlyList<WriteIntent> intents, ReplayWriter writer)
    {
        var ids = _ids.GetValue(writer, _ => new());
        foreach (var intent in intents.Cast<TransactionIntent>()) ids.Add(intent.Payload, intent.Entry, writer.Replayed[intent.Entry][^1]);
    }

    public void Forget(ReplicatedObject source, int entry, ReplayWriter writer)
    {
        var (payload, hash) = (source.Scope.PayloadOf(entry), source.Scope.Log.HashOf(entry));
        if (payload.Text("action") == "transact" && _ids.TryGetValue(writer, out var ids)) ids.Add(payload, hash, newEntry: hash);
    }

    // A failed precondition is worded as on the server, because either side may be the first to notice it.
    private static string ReasonOf(ObjectProtocol.Refused refused, ReplayWriter writer) => refused.More switch
    {
        SpaceRefusal { Condition: { } condition, Reason: SettledReason.ConditionFails(_, var seen) } =>
            SpaceText.FailedCondition(condition, seen, SpaceText.NamesIn((ReplicatedSpace)writer.Target)),
        SpaceRefusal refusal => refusal.Text,
        _ => refused.Why.Detail,
    };

    private static TransactionIntent IntentOf(ReplicatedSpace space, int entry)
    {
        var payload = space.Scope.PayloadOf(entry).Without(SignedPayload.Author).Without(SignedPayload.Signature).Without(SpacePayloads.PublicKeyField);
        var nameOf = SpaceText.NamesIn(space);
        var description = Literal.Map.Of(
            ("require", Texts("require", condition => SpaceText.Condition(condition, nameOf))), ("operations", Operations(change => change)));
        // After an erasure, a rejected transaction may keep only the user's own values. Its preconditions quote values of the space, so they are left out.
        var ownValues = Literal.Map.Of(("require", new Literal.Array()), ("operations", Operations(WithoutEditedValues)));
        return new(space.Scope.Log.HashOf(entry), payload, description, ownValues);

        Literal.Array Operations(Func<Literal.Map, Literal.Map> select) =>
            Texts("ops", operation => SpaceText.Operation(nameOf(operation.Text("member")!), select((Literal.Map)operation["payload"]!)));

        Literal.Array Texts(string field, Func<Literal.Map, string> format) =>
            new([.. ((Literal.Array)payload[field]!).Items.ToArray().Select(item => (Literal)format((Literal.Map)item))]);
    }

    // An edit of a map's item repeats the item as it was added, and the unchanged parts of nested objects. So only the names of its fields stay.
    private static Literal.Map WithoutEditedValues(Literal.Map operation)
    {
        if (operation["fields"] is not Literal.Map fields) return operation;
        string[] names = [.. ValueMerge.NamesOf(fields)];
        bool editsItem = names.Any(name => ItemLayout.ParseField(name) is (not null, not ""));
        return editsItem ? operation.With("fields", new Literal.Array([.. names.Select(name => (Literal)name)])) : operation;
    }

    private sealed record TransactionIntent(ContentHash Entry, Literal.Map Payload, Literal Description, Literal OwnValues) : WriteIntent("")
    {
        public ContentHash Original => SpacePayloads.OriginalOf(Payload) ?? Entry;

        public override RejectedWrite ToRejected(string reason) => new(Original.ToString(), Description, reason) { OwnValues = OwnValues };
    }

    private const string Restored = "the server was restored from a backup, and has accepted a conflicting transaction";
}
