namespace Hhs.Replicas;

/// <summary>The JSON texts of a map's cached items, from which <see cref="MapIndexes"/> builds its indexes.</summary>
internal interface IItemTexts
{
    /// <summary>The number of keys that the cache knows, which may include those of removed items.</summary>
    int KeyCount { get; }

    /// <summary>Returns all existing items, after reading the unread ones.</summary>
    Queue<(string Key, byte[] Text)> AllTexts();

    /// <summary>Returns the JSON text for a key that the cache knows. The text is empty if the item does not exist.</summary>
    byte[] TextOf(string key);

    /// <summary>Returns all existing items, most of them sorted by these columns. Returns null if no such order is saved.</summary>
    SavedIndex? FindSaved(ItemOrder[] columns) => null;
}
