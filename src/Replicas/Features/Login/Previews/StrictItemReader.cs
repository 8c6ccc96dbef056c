using Hhs.Model.Json;

namespace Hhs.Actors.Collections;

/// <summary>Converts a proposed change to the app's class, and refuses an item that does not fit the class.</summary>
/// <remarks>
/// The check gets the same objects as any other C# reader. But <see cref="ItemSerializer{T}"/> skips data that the class lacks,
/// and pages would still show that data. <see cref="ItemValidator"/> finds it. This class is thread-safe.
/// </remarks>
internal sealed class StrictItemReader<T>(ItemSerializer<T> serializer, bool allowUnknownProperties) where T : notnull
{
    private readonly ItemValidator _validator = new(serializer.TypeInfo, serializer.TypeForReading.Options, serializer.FormerNamesOf, allowUnknownProperties);

    /// <summary>Returns the reason to refuse the change, or null if both items were read. A missing item is read as the default value.</summary>
    public string? Read(ItemChange change, out T? before, out T? after)
    {
        (before, after) = (default, default);
        // An unreadable item cannot be shown as missing, because any user could then replace it.
        if (change.Before is { } old && (Deserialize(change, old, out before) ?? _validator.FindAmbiguousProperty(old)) is { } damage)
            return $"The server must repair this item before it can be changed: {damage}";
        if (change.After is not { } item) return null;
        return (Deserialize(change, item, out after) ?? _validator.Validate(change, after!)) is { } problem ? $"The item is not valid: {problem}" : null;
    }

    private string? Deserialize(ItemChange change, Literal item, out T? value)
    {
        // A map stores an item with properties as true, so a map of booleans would skip the properties.
        bool isRead = change.IsStoredWhole || typeof(T) == typeof(bool)
            ? serializer.TryRead(item, out value, out string why)
            : serializer.TryRead(new StoredItem(change.Key, JsonText.Write(item)), out value, out why);
        return isRead ? null : why;
    }
}
