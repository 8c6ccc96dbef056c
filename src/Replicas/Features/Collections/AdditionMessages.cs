using Hhs.Actors.Objects;
using Hhs.Model;
using Hhs.Model.Dag;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Model.Types;
using Hhs.Model.Types.Record;

namespace Hhs.Actors.Collections;

/// <summary>Additions to numbers in the items of a map. Source: docs/counters.md.</summary>
internal static class AdditionMessages
{
    /// <summary>Adds amounts to properties of an item, by one operation.</summary>
    /// <remarks>Refuses with <see cref="NoSuchItem"/>, and with <see cref="MapMessages.NothingToDo"/> if each amount is 0 or its property null.</remarks>
    public sealed record Add(string Key, IReadOnlyList<(string Property, decimal Amount)> Amounts) : IObjectCommand
    {
        /// <inheritdoc/>
        public Literal? Build(ReplicatedObject target, DagVersion at, SecretKey author, out Reject why)
        {
            var item = new StoredItem(Key, true, Literal.Map.Empty) { Additions = [.. Amounts.Select(each => new Addition(each.Property, each.Amount))] };
            if (target is ReplicatedRecord record)
            {
                var fields = ItemFields.Of(record, record.View(at), Key);
                if (fields.Itself is null) return ObjectTypes.Refuse(NoSuchItem, out why);
                // Other spellings of a property are known only once the items have been looked through. Null is stored as an object, and is none.
                bool lacksOne = Amounts.Any(each => fields.ValueOf(each.Property).Equals(ItemJson.Absent));
                if (lacksOne && ItemJson.Null.Equals(MapItems.At(record, at).Get(Key)?.Properties)) return ObjectTypes.Refuse(NoSuchItem, out why);
            }
            return new MapMessages.Put([item]) { OnlyIfDifferent = true }.Build(target, at, author, out why);
        }
    }

    /// <summary>An amount to be added to a property.</summary>
    /// <param name="Property">The property.</param>
    /// <param name="Amount">So much more or less.</param>
    /// <param name="Start">The number of an item that lacks the property.</param>
    public sealed record Addition(string Property, decimal Amount, decimal Start = 0);

    /// <summary>Appends the fields of an item's additions; answers why they cannot be written, or null.</summary>
    /// <param name="item">The item.</param>
    /// <param name="now">Its fields at the version that is written on.</param>
    /// <param name="numbers">The numbers there.</param>
    /// <param name="fields">The fields of the operation.</param>
    public static Reject? Write(StoredItem item, ItemFields now, ItemNumbers numbers, List<(string, Literal)> fields)
    {
        if (!Literal.Boolean.True.Equals(now.Itself)) return NoSuchItem;
        if (item.Additions.Count > ItemAddition.PerOperationMax) return TooMany;
        foreach (var same in item.Additions.GroupBy(each => now.SpellingOf(each.Property), StringComparer.Ordinal))
        {
            var (name, value) = (same.Key, now.ValueOf(same.Key));
            if (name.Length == 0 || name.Contains('/', StringComparison.Ordinal) || Surrogates.FirstLone(name) >= 0)
                return Refusal(RejectCode.InvalidOperation, "its name is empty, or has a '/' or half a character");
            if (item.Key.Length + name.Length > ItemAddition.NameUnitsMax) return Refusal(RejectCode.OverLimit, NameTooLong);
            if (!same.All(each => ItemNumber.Fits(each.Amount) && ItemNumber.Fits(each.Start))) return Refusal(RejectCode.OverLimit, TooManyDigits);
            decimal amount = same.Sum(each => each.Amount), number = same.First().Start;
            if (amount == 0 || value.Equals(ItemJson.Null)) continue;
            if (!value.Equals(ItemJson.Absent) && !ItemNumber.TryRead(value, out number))
                return Refusal(RejectCode.InvalidOperation, $"it holds no number of at most {ItemNumber.LimitsText}");
            if (!ItemNumber.Fits(amount) || !ItemNumber.Fits(number + amount)) return Refusal(RejectCode.OverLimit, TooManyDigits);
            fields.AddRange(numbers.Adding(StoredItem.Field(item.Key, name), amount, number + amount));

            Reject Refusal(RejectCode code, string why) =>
                new(code, $"nothing can be added to '{Surrogates.Replace(Reject.Excerpt(name))}' of '{Reject.Excerpt(item.Key)}': {why}");
        }
        return null;
    }

    /// <summary>Why an addition is refused whose item is not there, or is a plain value.</summary>
    public static readonly Reject NoSuchItem = new(RejectCode.InvalidOperation, "there is no such item with properties to add to");

    /// <summary>The limit of a counter's number.</summary>
    public const string TooManyDigits = $"a counter has at most {ItemNumber.LimitsText}";

    /// <summary>The limit of a counter's name.</summary>
    public static readonly string NameTooLong = $"key and name of a counter have at most {ItemAddition.NameUnitsMax} characters together";

    private static readonly Reject TooMany = new(RejectCode.OverLimit, $"one operation adds to {ItemAddition.PerOperationMax} properties of an item");
}
