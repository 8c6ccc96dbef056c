using Hhs.Actors.Node;
using Hhs.Model.Identity;

namespace Hhs.Node.Commands.Members;

/// <summary>People and devices as commands take and show them: by key ids, and by the names that you gave them.</summary>
/// <param name="names">Your names.</param>
internal sealed class People(HomeNames names)
{
    /// <summary>Those for a command about an object.</summary>
    public static async Task<People> OfAsync(ObjectHandle handle) => new(await OwnNotes.Of(handle).AllNamesAsync(handle.RootHandle));

    /// <summary>Your name for a key, with the key's beginning where two have that name; null if you gave none.</summary>
    public string? NameOf(KeyId key) => names.Of(key) is null ? null : names.Shown(key);

    /// <summary>A key with your name for it, if there is one.</summary>
    public string Full(KeyId key) => names.Of(key) is { } name ? $"{name} ({key})" : key.ToString();

    /// <summary>The key that a text stands for; null if it is neither a key id nor one of your names.</summary>
    public KeyId? Find(string text)
    {
        if (KeyId.TryParse(Accents.Seen(text), out var key)) return key;
        KeyId[] called = [.. names.People(text).Union(names.Devices(text))];
        if (called.Length > 1) throw CommandException.BadInput($"'{text}' is your name for {string.Join(" and ", called)}: give the key id");
        return called is [var only] ? only : null;
    }

    /// <summary>The same for a text that has to be one, or a public key.</summary>
    public KeyId Parse(string text, string target)
    {
        if (Find(text) is { } key) return key;
        if (text.Length > HomeNames.LengthMax) return Keys.ParseId(text);
        throw CommandException.BadInput($"'{text}' is not a key id, nor a name that you gave: 'hhs members {target}' shows both");
    }
}
