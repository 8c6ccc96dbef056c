using System.Text;
using System.Text.Json;

namespace Hhs.Model;

/// <summary>Reads the JSON text of a <see cref="RuleBook"/> strictly, and keeps the first reason to refuse it.</summary>
/// <remarks>A duplicate key or an unknown name is malformed, because a member who reads the text must see the rules that count.</remarks>
internal sealed class RuleBookReader
{
    private Reject? _refusal;

    public static RuleBook? Read(string text, out Reject why)
    {
        var reader = new RuleBookReader();
        var book = reader.ReadText(text);
        why = reader._refusal ?? default;
        return reader._refusal is null ? book : null;
    }

    public static string Describe(JsonException error) =>
        $"the rules are not valid JSON at line {error.LineNumber + 1}, column {error.BytePositionInLine + 1}";

    private RuleBook? ReadText(string text)
    {
        if (Encoding.UTF8.GetByteCount(text) > RuleBook.TextBytesMax) Refuse($"the rules have more than {RuleBook.TextBytesMax} bytes", RejectCode.OverLimit);
        else if (Surrogates.FirstLone(text) >= 0) Refuse(LoneSurrogate);
        if (_refusal is not null) return null;

        try
        {
            using var document = JsonDocument.Parse(text);
            return ReadBook(text, document.RootElement);
        }
        catch (JsonException error)
        {
            Refuse(Describe(error));
        }
        catch (InvalidOperationException)   // The library finds an escaped lone surrogate only when the string is read.
        {
            Refuse(LoneSurrogate);
        }
        return null;
    }

    private RuleBook ReadBook(string text, JsonElement root)
    {
        var parts = Parts(root, "the rules", "maps", "amend");
        var maps = new SortedList<string, MapRules>(StringComparer.Ordinal);
        foreach (var (name, map) in Entries(parts.GetValueOrDefault("maps"), "maps", RuleBook.MapsMax))
        {
            CheckName(name, "maps");
            maps.Add(name, ReadMap(name, map));
        }
        return new(text, maps, ReadRules(parts, "amend", "amend"));
    }

    private MapRules ReadMap(string name, JsonElement map)
    {
        var parts = Parts(map, name, "fields", "add", "edit", "remove", "check");
        Rule[]? Action(string action) => ReadRules(parts, action, $"{name}.{action}");
        return new(ReadFields(parts.GetValueOrDefault("fields"), $"{name}.fields"), Action("add"), Action("edit"), Action("remove"), Action("check") ?? []);
    }

    private SortedList<string, FieldType> ReadFields(JsonElement element, string place)
    {
        var fields = new SortedList<string, FieldType>(StringComparer.Ordinal);
        var spellings = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (name, value) in Entries(element, place, RuleBook.FieldsMax))
        {
            CheckName(name, place);

            // An item with only such a property would look like the marker of a null or an absent value.
            if (name is "null" or "absent") Refuse($"{place}: a property cannot be named '{name}'");

            // Many readers of JSON ignore case, so an unchecked 'By' could override a checked 'by'.
            if (!spellings.Add(name)) Refuse($"{place}: '{name}' differs from another property only in case");

            if (value.ValueKind == JsonValueKind.String && FieldType.Named(value.GetString()!) is { } type) fields.Add(name, type);
            else Refuse($"{place}: the type of '{name}' must be string, int, number, bool, list or map, with '?' if it is optional");
        }
        return fields;
    }

    private Rule[]? ReadRules(SortedList<string, JsonElement> parts, string action, string place)
    {
        if (!parts.TryGetValue(action, out var element)) return null;
        List<Rule> rules = [];
        foreach (var (reason, value) in Entries(element, place, RuleBook.RulesMax))
        {
            string rule = RuleBook.PlaceOf(place, reason);
            if (reason.Length == 0) Refuse($"{place}: a rule needs a reason");
            else if (CodePoints.Count(reason) > RuleBook.ReasonCharactersMax)
                Refuse($"{rule}: a reason has at most {RuleBook.ReasonCharactersMax} characters", RejectCode.OverLimit);
            else if (value.ValueKind != JsonValueKind.String) Refuse($"{rule}: the expression must be a string");
            else if (RuleParser.TryParse(value.GetString()!, out var why) is { } expression) rules.Add(new(reason, expression));
            else Refuse($"{rule}, {why.Detail}", why.Code);
        }
        return [.. rules];
    }

    // Reads an object whose keys are known.
    private SortedList<string, JsonElement> Parts(JsonElement element, string place, params string[] known)
    {
        var parts = Entries(element, place, RuleBook.MapsMax);
        foreach (string name in parts.Keys.Except(known))
            Refuse($"{place}: '{Reject.Excerpt(name)}' is unknown{RuleAdvice.ForAction(name) ?? $": the names are {string.Join(", ", known)}"}");
        return parts;
    }

    // Reads an object's entries in ordinal order. After a refusal, objects read as empty.
    private SortedList<string, JsonElement> Entries(JsonElement element, string place, int countMax)
    {
        var entries = new SortedList<string, JsonElement>(StringComparer.Ordinal);
        if (element.ValueKind == JsonValueKind.Undefined) Refuse($"'{place}' is missing");
        else if (element.ValueKind != JsonValueKind.Object) Refuse($"{place} must be a JSON object");
        if (_refusal is not null) return entries;

        foreach (var property in element.EnumerateObject())
        {
            if (!entries.TryAdd(property.Name, property.Value)) Refuse($"{place}: '{Reject.Excerpt(property.Name)}' occurs twice");
            if (entries.Count > countMax) Refuse($"{place}: at most {countMax} entries are allowed", RejectCode.OverLimit);
            if (_refusal is not null) break;
        }
        return entries;
    }

    private void CheckName(string name, string place)
    {
        if (name.Length == 0 || !char.IsAsciiLetter(name[0]) || !name.All(RuleLexer.IsWordUnit))
            Refuse($"{place}: the name '{Reject.Excerpt(name)}' must begin with a letter, and have only ASCII letters, digits and '_'");
        else if (name.Length > RuleBook.NameCharactersMax)
            Refuse($"{place}: the name '{Reject.Excerpt(name)}' has more than {RuleBook.NameCharactersMax} characters", RejectCode.OverLimit);
    }

    private void Refuse(string detail, RejectCode code = RejectCode.Malformed) => _refusal ??= new(code, detail);

    private const string LoneSurrogate = "the rules contain a lone surrogate";
}
