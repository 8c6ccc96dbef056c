using Hhs.Replicas;

namespace Hhs.Login;

/// <summary>Converts a proposed change to the app's class, and refuses an item that does not fit the class.</summary>
/// <remarks>
/// The check gets the same objects as any other C# reader. But <see cref="ItemSerializer{T}"/> skips data that the class lacks,
/// and pages would still show that data. <see cref="ItemValidator"/> finds it.
/// <see cref="RoundTripComparer"/> finds the values that the class changes while it reads them. This class is thread-safe.
/// </remarks>
internal sealed class StrictItemReader<T> where T : notnull
{
    private readonly ItemSerializer<T> _serializer;
    private readonly ItemValidator _validator;
    private readonly RoundTripComparer _comparer;

    public StrictItemReader(ItemSerializer<T> serializer, bool allowUnknownProperties)
    {
        var shapes = new ClassShapes(serializer.FormerNamesOf);
        _serializer = serializer;
        _validator = new(serializer.TypeInfo, serializer.TypeForReading.Options, shapes, allowUnknownProperties);
        _comparer = new(serializer.TypeInfo, serializer.TypeForReading.Options, shapes, allowUnknownProperties);
    }

    /// <summary>Returns the reason to refuse the change, or null if both items were read. A missing item is read as the default value.</summary>
    public string? Read(StoredItemChange change, out T? before, out T? after)
    {
        (before, after) = (default, default);
        // An unreadable item cannot be shown as missing, because any user could then replace it.
        if (change.Before is { } old && (Deserialize(change, old, out before) ?? _validator.FindAmbiguousProperty(old)) is { } damage)
            return $"The server must repair this item before it can be changed: {damage}";
        if (change.After is not { } item) return null;
        string? problem = Deserialize(change, item, out after) ?? _validator.Validate(change, after!) ?? _comparer.FindNewDifference(change, before, after!);
        return problem is null ? null : $"The item is not valid: {problem}";
    }

    private string? Deserialize(StoredItemChange change, Literal item, out T? value)
    {
        // A map stores an item with properties as true, so a map of booleans would skip the properties.
        bool isRead = change.IsStoredWhole || typeof(T) == typeof(bool)
            ? _serializer.TryRead(item, out value, out string why)
            : _serializer.TryRead(new StoredItem(change.Key, JsonText.Write(item)), out value, out why);
        return isRead ? null : why;
    }
}
