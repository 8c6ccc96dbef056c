using Hhs.Actors.Node;
using Hhs.Replicas;

namespace Hhs.Node;

/// <summary>Translates between the key ids of people or devices and the names that the user gave them.</summary>
/// <param name="names">The user's names for people and devices.</param>
internal sealed class PersonNames(HomeNames names)
{
    /// <summary>Loads the names that the user gave to people and devices. This includes the names of guests who have just joined the given object.</summary>
    public static async Task<PersonNames> OfAsync(ObjectHandle handle) => new(await OwnNotes.Of(handle).AllNamesAsync(handle.RootHandle));

    /// <summary>
    /// Returns the name that the user gave to a key, or null if there is none.
    /// If two keys have the same name, the first characters of the key are added to tell them apart.
    /// </summary>
    public string? NameOf(KeyId key) => names.Of(key) is null ? null : names.DisplayName(key);

    /// <summary>Returns "name (key)" if the key has a name, or else only the key.</summary>
    public string NameWithKey(KeyId key) => names.Of(key) is { } name ? $"{name} ({key})" : key.ToString();

    /// <summary>Returns the key that a key id or a name refers to, or null if the text is neither. Throws if the name is ambiguous.</summary>
    public KeyId? Find(string text)
    {
        if (KeyId.TryParse(NameNormalizer.Clean(text), out var key)) return key;
        KeyId[] matches = [.. names.People(text).Union(names.Devices(text))];
        if (matches.Length > 1) throw CommandException.BadInput($"'{text}' is your name for {string.Join(" and ", matches)}: give the key id");
        return matches is [var only] ? only : null;
    }

    /// <summary>Returns the key that a key id, a name or a public key refers to, and throws for any other text.</summary>
    public KeyId Parse(string text, string target)
    {
        if (Find(text) is { } key) return key;
        if (text.Length > HomeNames.LengthMax) return Keys.ParseId(text);
        throw CommandException.BadInput($"'{text}' is not a key id, nor a name that you gave: 'hhs members {target}' shows both");
    }
}
