using System.Globalization;
using Hhs.Model;
using Hhs.Model.Identity;
using Hhs.Model.Json;

namespace Hhs.Actors.Node;

/// <summary>Names that you give to people and to your devices. They are in home, so only your devices see them.</summary>
/// <remarks>Source: docs/protocol/private.md#home.</remarks>
/// <param name="home">Home, as it was read.</param>
internal sealed class HomeNames(HomeRecord home)
{
    /// <summary>The name of a person or a device; null if you gave none.</summary>
    public string? Of(KeyId key) => NameIn(home.ValueOf(Person, key.ToString())) ?? NameIn(home.ValueOf(Device, key.ToString()));

    /// <summary>A key as people see it: your name for it, or its first characters. Two keys with one name have both.</summary>
    public string Shown(KeyId key)
    {
        if (Of(key) is not { } name) return Short(key);
        return People(name).Union(Devices(name)).Any(other => other != key) ? $"{name} ({Short(key)})" : name;
    }

    /// <summary>The people with a name: several, if two of your devices gave it while they were apart.</summary>
    public IReadOnlyList<KeyId> People(string name) => Called(Person, name);

    /// <summary>Your devices with a name. Removed ones have given theirs up.</summary>
    public IReadOnlyList<KeyId> Devices(string name) => [.. Called(Device, name).Where(device => !home.Devices.IsRemoved(device))];

    /// <summary>The keys of a kind that have a name, whatever its case.</summary>
    public IReadOnlyList<KeyId> Called(string kind, string name)
    {
        var found = new List<KeyId>();
        foreach (var field in home.Of(kind))
        {
            if (NameIn(field.Value) is { } given && AreSame(given, name) && KeyId.TryParse(field.Key, out var key)) found.Add(key);
        }
        return found;
    }

    /// <summary>Gives a person or a device a name, on all your devices.</summary>
    /// <param name="home">Your home.</param>
    /// <param name="kind"><see cref="Person"/> or <see cref="Device"/>.</param>
    /// <param name="key">The person or the device.</param>
    /// <param name="name">The name.</param>
    /// <exception cref="HhsException">It cannot be a name, or another key has it.</exception>
    public static async Task GiveAsync(PersonHome home, string kind, KeyId key, string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        var names = (await home.ReadAsync().ConfigureAwait(false)).Names;
        if ((WhyNot(name) ?? names.WhyTaken(name, key)) is { } why) throw new HhsException(new(RejectCode.InvalidOperation, why));
        await home.WriteAsync([($"{kind} {key}", Named(name))]).ConfigureAwait(false);
    }

    /// <summary>The value of a field that gives a name.</summary>
    public static Literal.Map Named(string name) => Literal.Map.Of(("name", Accents.Seen(name)));

    /// <summary>Why a text cannot be a name; null if it can.</summary>
    public static string? WhyNot(string name)
    {
        string seen = Accents.Seen(name);
        if (seen.Length is 0 or > LengthMax) return $"a name has 1 to {LengthMax} characters";
        if (seen.Any(IsHidden)) return "a name has no control characters";
        return KeyId.TryParse(seen, out _) ? "a key id cannot be a name" : null;
    }

    /// <summary>Why a key cannot have a name: another key has it. Null if it can.</summary>
    public string? WhyTaken(string name, KeyId? key) => People(name).Union(Devices(name)).Where(other => other != key).ToArray() is [var other, ..]
        ? $"'{Accents.Seen(name)}' is your name for {other} already: take another name, or rename that one first" : null;

    /// <summary>A name like the wanted one that nobody has: the second <c>laptop</c> is <c>laptop-2</c>.</summary>
    public string Free(string wanted)
    {
        string stem = Accents.Seen(wanted);
        if (WhyNot($"{stem}-999") is not null) stem = "device";
        string name = stem;
        for (int number = 2; WhyTaken(name, null) is not null; number++) name = $"{stem}-{number}";
        return name;
    }

    /// <summary>The first characters of a key, which stand for it where it has no name.</summary>
    public static string Short(KeyId key) => key.ToString()[..ShortLength];

    // Another device can have written anything.
    private static string? NameIn(Literal.Map? value) => value?.Text("name") is { } name && WhyNot(name) is null ? Accents.Seen(name) : null;

    private static bool AreSame(string name, string other) =>
        string.Equals(Accents.Spellings(name)[^1], Accents.Spellings(other)[^1], StringComparison.OrdinalIgnoreCase);

    // The joiners make emoji and Persian words.
    private static bool IsHidden(char unit) =>
        char.IsControl(unit) || (char.GetUnicodeCategory(unit) == UnicodeCategory.Format && unit is not ('\u200c' or '\u200d'));

    /// <summary>Kind of the fields that name people.</summary>
    public const string Person = "person";

    /// <summary>Kind of the fields that name your devices.</summary>
    public const string Device = "device";

    /// <summary>Longest name, in UTF-16 units.</summary>
    public const int LengthMax = 47;

    private const int ShortLength = 8;
}
