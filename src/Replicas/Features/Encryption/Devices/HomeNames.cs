using System.Globalization;
using Hhs.Actors.Node;

namespace Hhs.Replicas;

/// <summary>
/// Names that the user gives to other people and to devices. They are stored in the home object, a private record that only the user's devices can read.
/// </summary>
/// <remarks>Source: docs/protocol/private.md#home.</remarks>
/// <param name="home">The contents of the home object.</param>
internal sealed class HomeNames(HomeRecord home)
{
    /// <summary>Returns the name of a person or device, or null if the user gave none.</summary>
    public string? Of(KeyId key) => ReadName(home.ValueOf(Person, key.ToString())) ?? ReadName(home.ValueOf(Device, key.ToString()));

    /// <summary>
    /// Returns the display text for a key: its name, or else its first characters. If two keys share a name, the text has both the name and those characters.
    /// </summary>
    public string DisplayName(KeyId key)
    {
        if (Of(key) is not { } name) return ShortId(key);
        return People(name).Union(Devices(name)).Any(other => other != key) ? $"{name} ({ShortId(key)})" : name;
    }

    /// <summary>Returns the people who have the given name. There can be several if two devices assigned that name concurrently.</summary>
    public IReadOnlyList<KeyId> People(string name) => KeysNamed(Person, name);

    /// <summary>Returns the user's devices that have the given name, except revoked devices.</summary>
    public IReadOnlyList<KeyId> Devices(string name) => [.. KeysNamed(Device, name).Where(device => !home.Devices.IsRemoved(device))];

    /// <summary>Returns the keys of the people or the devices (depending on <paramref name="kind"/>) that have the given name, ignoring case.</summary>
    public IReadOnlyList<KeyId> KeysNamed(string kind, string name)
    {
        var found = new List<KeyId>();
        foreach (var field in home.Of(kind))
        {
            if (ReadName(field.Value) is { } given && AreSame(given, name) && KeyId.TryParse(field.Key, out var key)) found.Add(key);
        }
        return found;
    }

    /// <summary>Gives a person or a device a name, which syncs to all of the user's devices.</summary>
    /// <param name="home">The user's home object.</param>
    /// <param name="kind"><see cref="Person"/> or <see cref="Device"/>.</param>
    /// <param name="key">The person or the device.</param>
    /// <param name="name">The name.</param>
    /// <exception cref="HhsException">The name is invalid, or another key has it.</exception>
    public static async Task SetAsync(PersonHome home, string kind, KeyId key, string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        var names = (await home.ReadAsync().ConfigureAwait(false)).Names;
        if ((Validate(name) ?? names.CheckUnused(name, key)) is { } why) throw new HhsException(new(RejectCode.InvalidOperation, why));
        await home.WriteAsync([($"{kind} {key}", ToValue(name))]).ConfigureAwait(false);
    }

    /// <summary>Returns the field value that stores a name.</summary>
    public static Literal.Map ToValue(string name) => Literal.Map.Of(("name", NameNormalizer.Clean(name)));

    /// <summary>Returns the reason why a text is not a valid name, or null if it is valid.</summary>
    public static string? Validate(string name)
    {
        string normalized = NameNormalizer.Clean(name);
        if (normalized.Length is 0 or > LengthMax) return $"a name has 1 to {LengthMax} characters";
        if (normalized.Any(IsHidden)) return "a name has no control characters";
        return KeyId.TryParse(normalized, out _) ? "a key id cannot be a name" : null;
    }

    /// <summary>Returns an error message if another key already has the name, or else null.</summary>
    public string? CheckUnused(string name, KeyId? key) => People(name).Union(Devices(name)).Where(other => other != key).ToArray() is [var other, ..]
        ? $"'{NameNormalizer.Clean(name)}' is your name for {other} already: take another name, or rename that one first" : null;

    /// <summary>Returns an unused name based on the wanted one. For example, the second <c>laptop</c> becomes <c>laptop-2</c>.</summary>
    public string UniqueName(string wanted)
    {
        string stem = NameNormalizer.Clean(wanted);
        if (Validate($"{stem}-999") is not null) stem = "device";
        string name = stem;
        for (int number = 2; CheckUnused(name, null) is not null; number++) name = $"{stem}-{number}";
        return name;
    }

    /// <summary>Returns the first characters of a key, which are displayed if the key has no name.</summary>
    public static string ShortId(KeyId key) => key.ToString()[..ShortLength];

    // Returns the name in a field's value, or null if it is missing or invalid. It must be validated, because another device may have written anything.
    private static string? ReadName(Literal.Map? value) => value?.Text("name") is { } name && Validate(name) is null ? NameNormalizer.Clean(name) : null;

    private static bool AreSame(string name, string other) =>
        string.Equals(NameNormalizer.Spellings(name)[^1], NameNormalizer.Spellings(other)[^1], StringComparison.OrdinalIgnoreCase);

    // Returns true for invisible characters, which names must not contain.
    // The zero-width joiner and non-joiner are exceptions, because emoji and Persian words need them.
    private static bool IsHidden(char unit) =>
        char.IsControl(unit) || (char.GetUnicodeCategory(unit) == UnicodeCategory.Format && unit is not ('\u200c' or '\u200d'));

    /// <summary>The prefix of the field names under which people's names are stored, as in <c>person KEYID</c>.</summary>
    public const string Person = "person";

    /// <summary>The prefix of the field names under which the names of the user's devices are stored, as in <c>device KEYID</c>.</summary>
    public const string Device = "device";

    /// <summary>Maximum length of a name, in UTF-16 code units.</summary>
    public const int LengthMax = 47;

    private const int ShortLength = 8;
}
