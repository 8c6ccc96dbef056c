using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>A device's write of one item, as its author made it.</summary>
/// <remarks>
/// It depends only on the entry and its ancestors, so a check and the feed get the same result, whatever else the log has.
/// The values are stored JSON, because a feed can send them to another instance.
/// </remarks>
/// <param name="Id">See <see cref="Change{T}.WriteId"/>.</param>
/// <param name="IsEdit">See <see cref="Change{T}.IsEdit"/>.</param>
/// <param name="IsSeenErased">See <see cref="WrittenProperty.IsSeenErased"/>.</param>
/// <param name="Values">An object with the written properties.</param>
/// <param name="Seen">An object with the values that the author saw in those properties. For a removal, it has a member if she saw the item.</param>
internal sealed record AuthoredWrite(string Id, bool IsEdit, bool IsSeenErased, byte[] Values, byte[] Seen)
{
    /// <summary>Reads one item's part of an entry, which need not be in the log yet.</summary>
    public static AuthoredWrite Of(string id, ReplicatedRecord record, ProposedEntry entry, Literal.Map payload, ItemWrite write)
    {
        string mainField = ItemLayout.Field(write.Key, "");
        var view = record.View(entry.BasedOn);
        var seenMain = ItemLayout.AddedValueOf(CandidatesOf(mainField));
        if (write.IsRemoval) return new(id, IsEdit: false, IsSeenErased: false, NoProperties, seenMain is null ? NoProperties : SeenItem);

        var values = new Dictionary<string, Literal>(StringComparer.Ordinal);
        if (write.Main is not null && !write.Main.Equals(seenMain)) AddWholeItem();
        foreach (var (name, property) in write.Properties) values[name] = property.Value;

        // A replay flags its whole entry if it replaces a value that its author has not seen. In a transaction, an addition is still a true one,
        // because the replay of a transaction rejects an edit of a removed item instead of adding the item.
        bool isAddedByTransaction = seenMain is null && write.Main is not null && ItemTransaction.IsTransaction(payload);
        bool isSeenErased = WriteIds.HasUnseenMark(payload) && !isAddedByTransaction;
        KeyValuePair<string, Literal>[] seen = seenMain is null || isSeenErased ? [] : [.. values.Keys.Select(SeenPropertyOf)];
        bool isEdit = seenMain is not null || write.Main is null || isSeenErased;
        return new(id, isEdit, isSeenErased, JsonText.Write(Literal.Map.FromPairs([.. values])), JsonText.Write(Literal.Map.FromPairs(seen)));

        // A new main field also drops the properties of the former one, and shows those that a removed item has left behind.
        void AddWholeItem()
        {
            foreach (var (name, _) in (seenMain as Literal.Map ?? Literal.Map.Empty).Entries) values[name] = ItemLayout.Absent;
            ConflictCandidate[] main = [new(entry.Hash, null, write.Main)];
            var item = new ItemFields(field => field == mainField ? main : CandidatesOf(field), write.Key, PropertyNameIndex.NamesOf(record, write.Key));
            foreach (var (name, value) in item.Read()!.Properties.Entries) values[name] = value;
        }

        KeyValuePair<string, Literal> SeenPropertyOf(string name) =>
            new(name, ItemLayout.ValueOf(seenMain, name, CandidatesOf(ItemLayout.Field(write.Key, name))));

        IReadOnlyList<ConflictCandidate> CandidatesOf(string field) => record.WasWritten(field) ? view.SummedCandidates(field) : [];
    }

    /// <summary>Returns a change that also describes this write.</summary>
    public Change<T> AddTo<T>(Change<T> change) where T : notnull
    {
        var (values, seen) = ((Literal.Map)LiteralReader.ReadTrusted(Values), (Literal.Map)LiteralReader.ReadTrusted(Seen));
        WrittenProperty[] written =
        [
            .. from name in values.Entries.ToArray().Select(member => member.Key).Order(StringComparer.Ordinal)
               select new WrittenProperty(name, ToJson(values[name]), ToJson(seen[name])) { IsSeenErased = IsSeenErased },
        ];
        return change with { WriteId = Id, IsEdit = IsEdit, Written = written, RemovesSeenItem = change.IsRemoved && seen.Count > 0 };
    }

    private static JsonElement ToJson(Literal? value) => value is null || value.Equals(ItemJson.Absent)
        ? JsonNull
        : JsonElement.Parse(ItemJson.Write(JsonText.Write(value)), new() { MaxDepth = Limits.JsonTextDepthMax });

    private static readonly byte[] NoProperties = JsonText.Write(Literal.Map.Empty);
    private static readonly byte[] SeenItem = JsonText.Write(Literal.Map.Of(("item", true)));
    private static readonly JsonElement JsonNull = JsonElement.Parse("null");
}
