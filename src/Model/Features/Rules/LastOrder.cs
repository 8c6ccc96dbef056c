namespace Hhs.Model;

/// <summary>The highest valid <c>order</c> among a map's items. Each version hands it on, so that an addition to a list reads no other item.</summary>
/// <param name="Field">The property.</param>
/// <param name="Key">An item that has the order.</param>
/// <param name="Order">The order, or an empty text if no item has one.</param>
internal sealed record LastOrder(string Field, string Key, string Order)
{
    public static LastOrder Find(string field, IEnumerable<GroupItem> items) =>
        items.Select(item => Of(field, item.Key, item)).MaxBy(each => each.Order, StringComparer.Ordinal) ?? new(field, "", "");

    /// <summary>Returns the highest order after the change of one item, or null if that takes a new search. A removed item is null.</summary>
    public LastOrder? With(string key, GroupItem? item)
    {
        var changed = Of(Field, key, item);
        if (string.CompareOrdinal(changed.Order, Order) >= 0) return changed;
        return key == Key ? null : this;
    }

    private static LastOrder Of(string field, string key, GroupItem? item) =>
        new(field, key, item?.PropertyOf(field) is Literal.String order && FieldType.IsOrder(order.Value) ? order.Value : "");
}
