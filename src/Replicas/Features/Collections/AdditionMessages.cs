using Hhs.Actors.Objects;
using Hhs.Model.Types.Record;

namespace Hhs.Replicas;

/// <summary>Commands that add amounts to the counters in a map's items. Source: docs/data/counters.md.</summary>
internal static class AdditionMessages
{
    /// <summary>Adds amounts to properties of an item, in one operation.</summary>
    /// <remarks>
    /// It is refused with <see cref="NoSuchItem"/> if the item is missing.
    /// It is refused with <see cref="MapMessages.NothingToDo"/> if every amount is 0 or belongs to a property that is null.
    /// </remarks>
    public sealed record Add(string Key, IReadOnlyList<(string Property, decimal Amount)> Amounts) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            var item = new StoredItem(Key, true, Literal.Map.Empty) { Additions = [.. Amounts.Select(each => new Addition(each.Property, each.Amount))] };
            if (target is ReplicatedRecord record)
            {
                var fields = ItemFields.Of(record, record.View(at), Key);
                if (fields.Itself is null) return CommandHelpers.Refuse(NoSuchItem, out why);
                // A null item cannot be added to. It is stored as {"null": true}, so it looks like an item with properties.
                // Detecting it requires loading the map's items, so check only if a property seems to be missing.
                // A missing property alone proves nothing, because it may be stored in another letter case.
                bool lacksProperty = Amounts.Any(each => fields.ValueOf(each.Property).Equals(ItemJson.Absent));
                if (lacksProperty && ItemJson.Null.Equals(MapItems.At(record, at).Get(Key)?.Properties)) return CommandHelpers.Refuse(NoSuchItem, out why);
            }
            return new MapMessages.Put([item]) { OnlyIfDifferent = true }.Build(target, at, author, out why);
        }
    }

    /// <summary>An amount to add to a property.</summary>
    /// <param name="Property">The name of the property.</param>
    /// <param name="Amount">The amount, which may be negative.</param>
    /// <param name="Start">The number to start from if the item lacks the property.</param>
    public sealed record Addition(string Property, decimal Amount, decimal Start = 0);

    /// <summary>
    /// Converts the amounts to add to an item's counters into the record fields that store them, and appends those to <paramref name="fields"/>.
    /// </summary>
    /// <param name="item">The item with its additions.</param>
    /// <param name="now">The item's stored fields, at the version that the operation is based on.</param>
    /// <param name="numbers">The counters of the map at that version.</param>
    /// <param name="fields">The fields of the operation, to which this method appends.</param>
    /// <returns>The reason why the additions cannot be written, or null on success.</returns>
    public static Reject? Write(StoredItem item, ItemFields now, ItemCounterReader numbers, List<(string, Literal)> fields)
    {
        if (!Literal.Boolean.True.Equals(now.Itself)) return NoSuchItem;
        if (item.Additions.Count > ItemAddition.PerOperationMax) return TooManyAdditions;
        foreach (var sameProperty in item.Additions.GroupBy(each => now.SpellingOf(each.Property), StringComparer.Ordinal))
        {
            var (name, value) = (sameProperty.Key, now.ValueOf(sameProperty.Key));
            if (name.Length == 0 || name.Contains('/', StringComparison.Ordinal) || Surrogates.FirstLone(name) >= 0)
                return Refusal(RejectCode.InvalidOperation, "its name is empty, or has a '/' or a lone surrogate");
            if (item.Key.Length + name.Length > ItemAddition.NameUnitsMax) return Refusal(RejectCode.OverLimit, NameTooLong);
            if (!sameProperty.All(each => ItemNumber.Fits(each.Amount) && ItemNumber.Fits(each.Start))) return Refusal(RejectCode.OverLimit, TooManyDigits);
            decimal amount = sameProperty.Sum(each => each.Amount), number = sameProperty.First().Start;
            if (amount == 0 || value.Equals(ItemJson.Null)) continue;
            if (!value.Equals(ItemJson.Absent) && !ItemNumber.TryRead(value, out number))
                return Refusal(RejectCode.InvalidOperation, $"it holds no number of at most {ItemNumber.LimitsText}");
            if (!ItemNumber.Fits(amount) || !ItemNumber.Fits(number + amount)) return Refusal(RejectCode.OverLimit, TooManyDigits);
            fields.AddRange(numbers.FieldsForAddition(StoredItem.Field(item.Key, name), amount, number + amount));

            Reject Refusal(RejectCode code, string why) =>
                new(code, $"nothing can be added to '{Surrogates.Replace(Reject.Excerpt(name))}' of '{Reject.Excerpt(item.Key)}': {why}");
        }
        return null;
    }

    /// <summary>The refusal of an addition whose item is missing, or is a plain value without properties.</summary>
    public static readonly Reject NoSuchItem = new(RejectCode.InvalidOperation, "there is no such item with properties to add to");

    /// <summary>The error text for a number that exceeds the limits of a counter.</summary>
    public const string TooManyDigits = $"a counter has at most {ItemNumber.LimitsText}";

    /// <summary>The error text for a counter whose key and property name are too long.</summary>
    public static readonly string NameTooLong = $"key and name of a counter have at most {ItemAddition.NameUnitsMax} characters together";

    private static readonly Reject TooManyAdditions =
        new(RejectCode.OverLimit, $"one operation can add to at most {ItemAddition.PerOperationMax} properties of an item");
}
