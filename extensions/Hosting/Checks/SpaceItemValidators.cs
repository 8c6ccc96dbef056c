using Hhs.Actors.Collections;
using Hhs.Actors.Spaces;
using Hhs.Login;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Returns the reason to refuse a transaction's items in one member, or null if they fit the member's class.</summary>
internal delegate string? ValidateItems(TransactionPreview transaction, object member);

/// <summary>Creates the validators of the items that a proposed transaction writes to the typed members of a space.</summary>
/// <remarks>A snapshot omits an item that does not fit its class. Without the validation, such an item would pass the app's check unseen.</remarks>
/// <param name="allowUnknownProperties">See <see cref="CheckOptions.AllowUnknownProperties"/>.</param>
internal sealed class SpaceItemValidators(bool allowUnknownProperties) : ITypedMemberVisitor<ValidateItems>
{
    public ValidateItems VisitMap<T>(ItemSerializer<T> format) where T : notnull => MapValidator<T>(new(format, allowUnknownProperties));

    public ValidateItems VisitList<T>(ItemSerializer<T> format) where T : notnull =>
        ValuesValidator<T>(new(format, allowUnknownProperties), member => ((ListMember<T>)member).List);

    public ValidateItems VisitLog<T>(ItemSerializer<T> format) where T : notnull =>
        ValuesValidator<T>(new(format, allowUnknownProperties), member => ((LogMember<T>)member).Log);

    private static ValidateItems MapValidator<T>(StrictItemReader<T> reader) where T : notnull => (transaction, member) =>
    {
        var map = (MapMember<T>)member;
        if (transaction.FieldsWrittenIn(map.Record).FirstOrDefault(field => StoredItem.Of(field).Key is null) is { } other)
            return $"{map.Record.Name} is a map, and the field '{Reject.Excerpt(other)}' belongs to no item: use 'put' or 'delete'";
        return FindHiddenValue(transaction, map.Record) ?? FirstProblem(reader, transaction.ItemsChangedIn(map));
    };

    // Returns the validator of a log or list. `untyped` unwraps the typed member.
    private static ValidateItems ValuesValidator<T>(StrictItemReader<T> reader, Func<object, SpaceMember> untyped) where T : notnull =>
        (transaction, member) =>
            FirstProblem(reader, transaction.ValuesAddedTo(untyped(member)).Select(value => new StoredItemChange("", null, value) { IsStoredWhole = true }));

    // Only the result of all operations counts, because one transaction can write an item's properties and then remove the item.
    private static string? FindHiddenValue(TransactionPreview transaction, RecordMember map)
    {
        foreach (var fields in transaction.FieldsWrittenIn(map).Distinct().GroupBy(field => StoredItem.Of(field).Key!))
        {
            string mainField = StoredItem.Field(fields.Key, "");
            var main = transaction.After.ValueOf(map, mainField);
            var values = fields.Where(field => field != mainField).Select(field => transaction.After.ValueOf(map, field) ?? ItemJson.Absent);
            string? reason = HiddenValues.FindInProperties(main, values);
            // An edit repeats the main field, whose properties have been checked already.
            if (main is Literal.Map added && !added.Equals(transaction.Before.ValueOf(map, mainField)))
                reason ??= HiddenValues.FindInMainField(added, name => transaction.After.ValueOf(map, StoredItem.Field(fields.Key, name)) is not null);
            if (reason is not null) return $"{HiddenValues.Quote(fields.Key)} in {map.Name}: {reason}";
        }
        return null;
    }

    private static string? FirstProblem<T>(StrictItemReader<T> reader, IEnumerable<StoredItemChange> changes) where T : notnull =>
        changes.Select(change => reader.Read(change, out _, out _)).FirstOrDefault(problem => problem is not null);
}
