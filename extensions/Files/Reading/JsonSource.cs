using System.Runtime.InteropServices;
using System.Text.Json;
using Hhs.Replicas;

namespace Hhs.Files;

/// <summary>Reads rows from a JSON array or from JSON Lines, which it tells apart by content. JSON values need no type inference.</summary>
internal sealed class JsonSource : IImportSource
{
    private readonly TextFile _file;
    private readonly CancellationToken _cancel;
    private readonly bool _isArray, _isLines;

    /// <summary>Scans the whole file, so that a damaged file is rejected before anything is imported.</summary>
    /// <param name="file">The text file.</param>
    /// <param name="isLines">True if the file's extension or an option says JSON Lines. This decides when the content is ambiguous.</param>
    /// <param name="cancel">Cancels the reading.</param>
    public JsonSource(TextFile file, bool isLines, CancellationToken cancel)
    {
        (_file, _cancel) = (file, cancel);
        var first = new List<string>();
        using (var text = file.Open())
        {
            while (first.Count < 2 && text.ReadLine() is { } line) if (HasValue(line)) first.Add(line);
            char[] rest = new char[BufferChars];
            while (text.Read(rest, 0, rest.Length) > 0) cancel.ThrowIfCancellationRequested();
        }
        if (first.Count == 0) throw new ImportException("there is nothing in it");
        if (first[0].StartsWith("```", StringComparison.Ordinal))
            throw new ImportException("it begins with ```, as code in Markdown does: leave out the lines with that");
        _isArray = first[0].TrimStart()[0] == '[';
        // The file is JSON Lines if its first line is a complete JSON value and more lines follow.
        // If the extension or an option says JSON Lines, the file is also accepted with only one line, or with a damaged first line.
        isLines &= !_isArray;
        if (Row(1, first[0]).Problem is null) _isLines = first.Count > 1 || isLines;
        else _isLines = isLines && first.Count > 1 && Row(2, first[1]).Problem is null;
        if (_isLines) return;
        var values = Values().Take(2).ToArray();
        if (!_isArray && values is [{ Fields: { } fields }])
        {
            string? wrapped = fields.FirstOrDefault(f => f.Value is Literal.Array { Items: [Literal.Map, ..] }).Key;
            if (wrapped is not null)
                throw new ImportException($"it is one value, with the rows in its '{Reject.Excerpt(wrapped)}': save these as a file of their own");
        }
        foreach (var _ in Values()) { }
    }

    /// <inheritdoc/>
    public IReadOnlyList<ImportColumn> Columns => [];

    /// <inheritdoc/>
    public IReadOnlyList<string> Notes => [];

    /// <inheritdoc/>
    public IEnumerable<ImportRow> Rows() => _isLines ? Lines() : Values();

    // Reads the rows of a JSON Lines file. An invalid line rejects only that row instead of the whole file, because a log file that was cut
    // off ends with half a line.
    private IEnumerable<ImportRow> Lines()
    {
        using var text = _file.Open();
        for (int number = 1; text.ReadLine() is { } line; number++)
            if (HasValue(line))
                yield return line.Length > SheetRow.BytesMax ? new(number, null, null, $"it has more than {SheetRow.BytesMax >> 20} MiB") : Row(number, line);
    }

    private static bool HasValue(string line) => !string.IsNullOrWhiteSpace(line) && !line.TrimStart().StartsWith("//", StringComparison.Ordinal);

    private static ImportRow Row(int number, string line)
    {
        try
        {
            using var document = JsonDocument.Parse(line, Lenient);
            return Row(number, document.RootElement);
        }
        catch (JsonException failure)
        {
            return new(number, null, null, $"it is not JSON: {MessageWithoutPosition(failure)}");
        }
    }

    private IEnumerable<ImportRow> Values()
    {
        using var stream = BoundedStream.Json(_file.OpenUtf8(), _isArray);
        var all = JsonSerializer.DeserializeAsyncEnumerable<JsonElement>(stream, topLevelValues: !_isArray, LenientSerializer, _cancel);
        var elements = all.ToBlockingEnumerable(_cancel).GetEnumerator();
        using (elements)
        {
            for (int number = 1; Next(elements); number++) yield return Row(number, elements.Current);
        }
    }

    private static bool Next(IEnumerator<JsonElement> elements)
    {
        try
        {
            return elements.MoveNext();
        }
        catch (JsonException failure)
        {
            throw new ImportException($"it is not JSON: line {failure.LineNumber + 1}: {MessageWithoutPosition(failure)}");
        }
    }

    private static ImportRow Row(int number, JsonElement element)
    {
        try
        {
            if (element.ValueKind == JsonValueKind.Null) return new(number, null, null, "it is null");
            if (element.ValueKind != JsonValueKind.Object) return new(number, null, Value(element));
            var fields = element.EnumerateObject()
                .Select(p => KeyValuePair.Create(p.Name, p.Value.ValueKind == JsonValueKind.Null ? null : Value(p.Value)))
                .ToArray();
            return new(number, fields, Literal.Map.FromPairs([.. fields.Select(f => KeyValuePair.Create(f.Key, f.Value ?? ItemJson.Null))]));
        }
        catch (InvalidOperationException)
        {
            return new(number, null, null, "it has half a character, a surrogate without its partner");
        }
    }

    // Converts a JSON element. A number that a double cannot represent becomes a string, as it does wherever this library reads JSON input.
    private static Literal Value(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Array => new Literal.Array([.. element.EnumerateArray().Select(Value)]),
        JsonValueKind.False => false,
        JsonValueKind.Null => ItemJson.Null,
        JsonValueKind.Number => LiteralReader.TryReadInput(JsonMarshal.GetRawUtf8Value(element), out var number, out _) ? number : element.GetRawText(),
        JsonValueKind.Object => Literal.Map.FromPairs([.. element.EnumerateObject().Select(p => KeyValuePair.Create(p.Name, Value(p.Value)))]),
        JsonValueKind.String => element.GetString()!,
        _ => true,
    };

    // Removes the position from a .NET message, because that position refers to the buffer and not to the file.
    private static string MessageWithoutPosition(JsonException failure) => failure.Message.Split(" Path: ")[0].Split(" LineNumber: ")[0].TrimEnd('.');

    private const int BufferChars = 64 * 1024;
    private static readonly JsonDocumentOptions Lenient = new() { AllowTrailingCommas = true, CommentHandling = JsonCommentHandling.Skip };
    private static readonly JsonSerializerOptions LenientSerializer = new() { AllowTrailingCommas = true, ReadCommentHandling = JsonCommentHandling.Skip };
}
