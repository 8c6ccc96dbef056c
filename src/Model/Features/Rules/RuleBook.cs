namespace Hhs.Model;

/// <summary>The parsed rules of a group. It is immutable.</summary>
/// <remarks>A text over a limit is malformed. The limits are part of the format. Source: docs/reference/rules.md.</remarks>
internal sealed class RuleBook(string text, IReadOnlyDictionary<string, MapRules> maps, Rule[]? amend)
{
    /// <summary>The length of the text in UTF-8.</summary>
    public const int TextBytesMax = 64 << 10;

    /// <summary>The number of declared maps.</summary>
    public const int MapsMax = 64;

    /// <summary>The number of declared properties of one map.</summary>
    public const int FieldsMax = 64;

    /// <summary>The length of the name of a map or a property.</summary>
    public const int NameCharactersMax = 64;

    /// <summary>The number of rules in one <c>add</c>, <c>edit</c>, <c>remove</c>, <c>check</c> or <c>amend</c>.</summary>
    public const int RulesMax = 64;

    /// <summary>The number of names in <c>let</c>.</summary>
    public const int LetsMax = 64;

    /// <summary>The number of properties of one map that <c>where</c> names.</summary>
    public const int SearchedFieldsMax = 4;

    /// <summary>The length of a reason in code points.</summary>
    public const int ReasonCharactersMax = 200;

    /// <summary>The text as it was written.</summary>
    public string Text => text;

    /// <summary>The lowest format of a group that can have these rules.</summary>
    public int Format { get; init; } = 1;

    /// <summary>The declared maps, in the ordinal order of their names.</summary>
    public IReadOnlyDictionary<string, MapRules> Maps => maps;

    /// <summary>The rules for a new text, or null if the rules are permanent.</summary>
    public Rule[]? Amend => amend;

    /// <summary>For each map, the properties that <c>where</c> names.</summary>
    public required ILookup<string, string> SearchedFields { get; init; }

    /// <summary>The maps that a rule reads through <c>old</c>, <c>new</c> or <c>net</c>. Null stands for a map that the text does not name.</summary>
    public required IReadOnlySet<string?> ReadMaps { get; init; }

    /// <summary>Returns true if the verdict on an item of a map may depend on the map's other items.</summary>
    public bool MayRead(string map) => ReadMaps.Contains(map) || ReadMaps.Contains(null);

    /// <summary>Reads a text. Returns null if it is malformed, and never throws.</summary>
    public static RuleBook? TryRead(string text, out Reject why) => RuleBookReader.Read(text, out why);

    /// <summary>
    /// Describes the first likely mistake, such as an unknown property, or returns null.
    /// Only the writer checks this, so the check is no part of the format and may improve.
    /// </summary>
    public string? FindMistake() => RuleChecker.Check(this).Mistake;

    /// <summary>Describes the first operation that does not fit the declared types, or returns null. Items from earlier rules may still fit it.</summary>
    public string? FindTypeMistake() => RuleChecker.Check(this).TypeMistake;

    /// <summary>Names a rule for a message. <paramref name="list"/> is <c>amend</c>, or a map and an action, such as <c>Posts.add</c>.</summary>
    public static string PlaceOf(string list, string reason) => $"{list}, rule \"{Reject.Excerpt(reason)}\"";
}
