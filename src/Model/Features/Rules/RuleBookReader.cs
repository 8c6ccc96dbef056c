using System.Text;
using System.Text.Json;

namespace Hhs.Model;

/// <summary>Reads the JSON text of a <see cref="RuleBook"/> strictly, and keeps the first reason to refuse it.</summary>
/// <remarks>A duplicate key or an unknown name is malformed, because a member who reads the text must see the rules that count.</remarks>
internal sealed class RuleBookReader
{
    private Reject? _refusal;
    private RuleContext _context = new([]);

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
        var parts = Parts(root, "the rules", "maps", "amend", "let");
        if (parts.TryGetValue("let", out var names)) ReadLet(names);
        var maps = new SortedList<string, MapRules>(StringComparer.Ordinal);
        foreach (var (name, map) in Entries(parts.GetValueOrDefault("maps"), "maps", RuleBook.MapsMax))
        {
            CheckName(name, "maps");
            maps.Add(name, ReadMap(name, map));
        }
        var amend = ReadRules(parts, "amend", "amend");
        return new(text, maps, amend) { Format = _context.Format, SearchedFields = ReadSearchedFields(), ReadMaps = _context.ReadMaps };
    }

    private void ReadLet(JsonElement element)
    {
        var texts = new SortedList<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in Entries(element, "let", RuleBook.LetsMax))
        {
            CheckName(name, "let");
            if (RuleParser.IsTaken(name)) Refuse($"let: '{name}' is a reserved word");
            else if (value.ValueKind != JsonValueKind.String) Refuse($"let: the expression of '{Reject.Excerpt(name)}' must be a string");
            else texts.Add(name, value.GetString()!);
        }
        _context = new(texts) { Format = 2 };
        foreach (string name in texts.Keys)
        {
            if (_refusal is null && _context.Parse(name, depth: 0, out var why) is null) Refuse($"let, '{name}', {why.Detail}", why.Code);
        }
    }

    private ILookup<string, string> ReadSearchedFields()
    {
        var searched = _context.Searched.ToLookup(each => each.Map, each => each.Field, StringComparer.Ordinal);
        if (searched.FirstOrDefault(fields => fields.Count() > RuleBook.SearchedFieldsMax) is { Key: var map })
            Refuse($"{Reject.Excerpt(map)}: 'where' can name at most {RuleBook.SearchedFieldsMax} properties of a map", RejectCode.OverLimit);
        return searched;
    }

    private MapRules ReadMap(string name, JsonElement map)
    {
        var parts = Parts(map, name, "fields", "add", "edit", "remove", "check", "overwrite", "history");
        Rule[]? Action(string action) => ReadRules(parts, action, $"{name}.{action}");
        var fields = ReadFields(parts.GetValueOrDefault("fields"), $"{name}.fields");
        return new(fields, Action("add"), Action("edit"), Action("remove"), Action("check") ?? [])
        {
            KeepsHistory = parts.TryGetValue("history", out var history) && ReadHistory(history, $"{name}.history"),
            Overwrite = parts.TryGetValue("overwrite", out var overwrite) ? ReadOverwrite(overwrite, $"{name}.overwrite") : [],
        };
    }

    private bool ReadHistory(JsonElement element, string place)
    {
        _context.Format = 2;
        if (element.ValueKind is not (JsonValueKind.True or JsonValueKind.False)) Refuse($"{place} must be true or false");
        return element.ValueKind == JsonValueKind.True;
    }

    private string[] ReadOverwrite(JsonElement element, string place)
    {
        _context.Format = 2;
        bool isList = element.ValueKind == JsonValueKind.Array && element.EnumerateArray().All(name => name.ValueKind == JsonValueKind.String);
        if (!isList) Refuse($"{place} must be a list of the names of properties");
        else if (element.GetArrayLength() > RuleBook.FieldsMax) Refuse($"{place}: at most {RuleBook.FieldsMax} entries are allowed", RejectCode.OverLimit);
        return _refusal is null ? [.. element.EnumerateArray().Select(name => name.GetString()!)] : [];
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
            else Refuse($"{place}: the type of '{name}' must be {FieldType.NamesText}, with '?' if it is optional");
        }
        if (fields.Values.Count(type => type.Name == "order") > 1) Refuse($"{place}: only one property can have the type order");
        if (fields.Values.Any(type => type.Format > 1)) _context.Format = 2;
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
            else if (RuleParser.TryParse(value.GetString()!, _context, depth: 0, out var why) is { } parsed) rules.Add(new(reason, parsed.Expression));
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
