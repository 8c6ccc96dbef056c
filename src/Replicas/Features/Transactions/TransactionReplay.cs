using Hhs.Actors.Objects;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types.Space;

namespace Hhs.Actors.Spaces;

/// <summary>Helps a device to write its unsaved transactions of a <see cref="ServedSpace"/> again, and to report the rejected ones.</summary>
internal static class TransactionReplay
{
    /// <summary>Returns the command that signs the same transaction on other predecessors. Returns null if the entry is not a transaction.</summary>
    public static IObjectCommand? CommandOf(Literal.Map payload, ContentHash entry)
    {
        if (payload.Text("action") != "transact") return null;
        var unsigned = payload.Without(SignedPayload.Author).Without(SignedPayload.Signature).Without(SpacePayloads.PublicKeyField);
        return new SpaceMessages.Write(SpacePayloads.WithOriginal(unsigned, SpacePayloads.OriginalOf(payload) ?? entry));
    }

    /// <summary>Returns the entry that the app got when it wrote the transaction, however often it was signed again since.</summary>
    public static string KeyOf(Literal.Map payload, ContentHash entry) => (SpacePayloads.OriginalOf(payload) ?? entry).ToString();

    /// <summary>Describes a transaction's conditions and operations as two arrays of texts.</summary>
    public static Literal Describe(ReplicatedSpace space, Literal.Map payload)
    {
        var nameOf = SpaceText.NamesIn(space);
        return Literal.Map.Of(
            ("require", Texts("require", condition => SpaceText.Condition(condition, nameOf))),
            ("operations", Texts("ops", operation => SpaceText.Operation(nameOf(operation.Text("member")!), (Literal.Map)operation["payload"]!))));

        Literal.Array Texts(string field, Func<Literal.Map, Literal> format) =>
            new([.. ((payload[field] as Literal.Array)?.Items.ToArray() ?? []).Cast<Literal.Map>().Select(format)]);
    }

    /// <summary>Returns the sealed transactions of the given authors that are rolled back. Only a server that was restored from a backup causes them.</summary>
    public static IEnumerable<(int Entry, string Key, Literal Item, string Reason)> RolledBack(ReplicatedSpace space, IReadOnlyCollection<string> authors)
    {
        var now = space.Settle(space.Scope.Log.FrontierVersion);
        return from entry in now.State.Open.Keys.Order()
               where now.IsFinal(entry)
               let payload = space.Scope.PayloadOf(entry)
               where authors.Contains(payload.Text(SignedPayload.Author))
               select (entry, KeyOf(payload, space.Scope.Log.HashOf(entry)), Describe(space, payload), Restored);
    }

    private const string Restored = "the server was restored from a backup, and has accepted a conflicting transaction";
}
