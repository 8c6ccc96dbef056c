using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Hhs.Cluster.Tests.Executable;

/// <summary>Reads the part of YAML that the Compose files use: maps, lists of texts, and anchors.</summary>
internal sealed class ComposeFile
{
    private readonly Queue<string> _lines;
    private readonly Dictionary<string, JsonNode?> _anchors = [];

    private ComposeFile(string text) => _lines = new(text.Split('\n').Select(WithoutComment).Where(line => line.Length > 0));

    /// <summary>Returns the commands in the comment at the top of a file.</summary>
    public static IEnumerable<string> CommandsOf(string file) =>
        Regex.Matches(Repository.Tests.Repository.Read(file), "^#   (.*)$", RegexOptions.Multiline).Select(line => line.Groups[1].Value);

    /// <summary>Returns the services of the files. As in Compose, a later file adds to the lists and maps of an earlier one.</summary>
    public static JsonObject ServicesOf(IEnumerable<string> files, IReadOnlyDictionary<string, string> variables)
    {
        var all = new JsonObject();
        foreach (string file in files)
        {
            string text = Regex.Replace(Repository.Tests.Repository.Read(file), @"\$\{(\w+):\?.*?\}", variable => variables[variable.Groups[1].Value]);
            Merge(all, new ComposeFile(text).ReadMap(indent: 0));
        }
        return all["services"]!.AsObject();
    }

    private static void Merge(JsonObject into, JsonObject later)
    {
        foreach (var (key, value) in later)
        {
            if (into[key] is JsonObject map) Merge(map, value!.AsObject());
            else if (into[key] is JsonArray list && key == "volumes") into[key] = new JsonArray([.. list.Concat(value!.AsArray()).Select(Copy)]);
            else into[key] = Copy(value);
        }
    }

    private JsonObject ReadMap(int indent)
    {
        var map = new JsonObject();
        while (HasLineAt(indent))
        {
            var entry = Regex.Match(_lines.Dequeue(), @"^ *(?<key>[\w-]+):(?: &(?<anchor>\S+))? ?(?<value>.*)$");
            Assert.True(entry.Success);
            map[entry.Groups["key"].Value] = _anchors[entry.Groups["anchor"].Value] = ReadValue(entry.Groups["value"].Value, indent + 2);
        }
        return map;
    }

    private JsonNode? ReadValue(string text, int indent) => text switch
    {
        "" => HasLineAt(indent) && _lines.Peek()[indent] == '-' ? ReadList(indent) : ReadMap(indent),
        ['*', .. var anchor] => Copy(_anchors[anchor]),
        ['[' or '"', ..] => JsonNode.Parse(text),
        _ => text,
    };

    private JsonArray ReadList(int indent)
    {
        var list = new JsonArray();
        while (HasLineAt(indent)) list.Add(ReadValue(_lines.Dequeue()[(indent + 2)..], indent + 2));
        return list;
    }

    private bool HasLineAt(int indent) => _lines.TryPeek(out string? line) && line.Length - line.TrimStart().Length == indent;

    private static string WithoutComment(string line) => Regex.Replace(line, "(^| )#.*", "").TrimEnd();

    private static JsonNode? Copy(JsonNode? node) => node?.DeepClone();
}
