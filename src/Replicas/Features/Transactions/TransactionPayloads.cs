using Hhs.Actors.Objects;
using Hhs.Actors.Spaces;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Turns a <see cref="Transaction"/> into the payload for a group, which names maps by name and changes whole items.</summary>
internal static class TransactionPayloads
{
    /// <exception cref="ArgumentException">The transaction is empty, or names a map or an operation that the space does not have.</exception>
    public static Literal.Map PayloadOf(SpaceMessages.Transact transaction, Settlement now) => DraftOf(transaction, now).ToPayload();

    /// <summary>Returns the <see cref="CounterStarts"/> that a transaction needs. A space without rules needs none.</summary>
    public static IEnumerable<IObjectCommand> StartsBefore(SpaceMessages.Transact transaction, ReplicatedObject target, DagVersion at) =>
        GroupSpace.Of(target) is { } group && transaction.Operations.Any(operation => operation.Change.IsIncrement())
            ? CounterStarts.Before(group.Space.Settle(at), now => DraftOf(transaction, now))
            : [];

    private static TransactionDraft DraftOf(SpaceMessages.Transact transaction, Settlement now)
    {
        if (transaction.Operations.Count == 0) throw new ArgumentException("the transaction does nothing: give it at least one operation");
        var names = now.Members.ToDictionary(map => map.Id.ToString(), map => map.Name, StringComparer.Ordinal);
        var conditions = transaction.Require.Select(condition => WithNames(EqualValues.WithStoredValues(condition, now)));
        var draft = new TransactionDraft(now, [.. conditions], transaction.OnConflict == OnConflict.Review);
        foreach (var each in transaction.Operations)
        {
            string name = NameOf(each.Member.ToString());
            // An operation is built on the earlier ones, because a put of an existing item keeps the properties that the app does not know.
            draft.Add(name, each.Change.MakeForGroup(key => draft.ItemsFor(name, key)[key]), each.Change.Counters());
        }
        return draft;

        string NameOf(string id) => names.GetValueOrDefault(id) ?? throw new ArgumentException($"the rules lack a map that the transaction uses: {id}");

        Literal WithNames(Literal condition) => condition switch
        {
            Literal.Map { Entries: [{ Key: "allOf" or "anyOf", Value: Literal.Array parts } only] } =>
                Literal.Map.Of((only.Key, new Literal.Array([.. parts.Items.ToArray().Select(WithNames)]))),
            Literal.Map one when one.Text("member") is { } id => one.With("member", NameOf(id)),
            _ => condition,
        };
    }

    /// <summary>Translates a record's operation on one field of an item. Any other payload is returned unchanged.</summary>
    public static Literal.Map FromRecordOperation(Literal.Map payload)
    {
        if (payload.Text("action") is not ("set" or "remove") || RecordPayloads.FieldsOf(payload).ToArray() is not [var field]) return payload;
        if (ItemLayout.ParseField(field) is not ({ } key, var property)) return payload;
        var value = (payload["fields"] as Literal.Map)?[field];
        if (property.Length > 0) return GroupPayloads.Update(key, Literal.Map.Of((property, value ?? ItemMap.Null)));
        return value is null ? GroupPayloads.Delete(key) : payload;
    }
}
