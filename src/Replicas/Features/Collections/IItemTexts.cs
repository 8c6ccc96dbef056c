namespace Hhs.Actors.Collections;

/// <summary>The JSON texts of a map's cached items, from which <see cref="MapIndexes"/> builds its indexes.</summary>
internal interface IItemTexts
{
    /// <summary>Reads all unread items into the cache.</summary>
    void ReadAll();

    /// <summary>Returns the JSON text for a key that the cache knows. The text is empty if the item does not exist.</summary>
    byte[] TextOf(string key);
}
