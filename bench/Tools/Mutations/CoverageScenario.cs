using System.Globalization;
using System.Text.RegularExpressions;

namespace Hhs.Bench.Mutations;

/// <summary>Coverage of the hostile world: which refusals and situations its runs get to, and which never.</summary>
/// <remarks>A copy of the sources counts them, so that the product does not have to.</remarks>
internal static partial class CoverageScenario
{
    /// <summary>Runs seeds, and lists each place with how often it was reached.</summary>
    /// <param name="to">Takes the list.</param>
    /// <param name="seeds">How many.</param>
    /// <param name="minutes">After so many no other run begins: on a busy machine there are fewer.</param>
    public static int Run(TextWriter to, int seeds, int minutes)
    {
        var copy = new SourceCopy("coverage");
        var places = new SortedDictionary<string, long>(StringComparer.Ordinal);
        var situations = Mutation.Situations(copy.Read("bench/Tools/Mutations/Situations.txt")).ToLookup(one => one.File);
        var changed = new Dictionary<string, string>(StringComparer.Ordinal) { ["src/Model/Reached.cs"] = Counter };
        foreach (string file in SourceCopy.Projects.SelectMany(copy.FilesOf))
        {
            string text = copy.Read(file);
            foreach (var (name, _, statement) in situations[file])
            {
                places.Add($"situation: {name}", 0);
                text = text.Replace(statement, $"{{ global::Hhs.Model.Reached.At(\"situation: {name}\"); {statement} }}", StringComparison.Ordinal);
            }
            changed[file] = string.Join('\n', text.Split('\n').Select((line, i) => Counted(file, i + 1, line, places)));
        }
        copy.Restore(changed);
        copy.Build(SourceCopy.Projects[^1]);
        string runs = "no";
        foreach (string line in copy.Print("sim-all", $"{seeds}", $"{minutes}").Split('\n'))
        {
            if (line.Split('\t') is ["reached", var place, var times]) places[place] = long.Parse(times, CultureInfo.InvariantCulture);
            else if (line.Split('\t') is ["runs", var done]) runs = done;
            else if (line.Length > 0) to.WriteLine(line);
        }
        foreach (var (place, times) in places.OrderBy(place => place.Value > 0)) to.WriteLine($"{(times > 0 ? $"{times,9:N0}" : "    never")} {place}");
        to.WriteLine($"{places.Values.Count(times => times > 0)} of {places.Count} places reached in {runs} runs");
        return 0;
    }

    // Refusals that are made once and for all are not counted: where they are answered is not seen there. Nor is the arm of a machine for an input that
    // no state of its knows, which nobody gives it; nor what people are told of their own store.
    private static readonly string[] NoRefusals = ["static readonly", "in {state.GetType().Name}", "SyncEffect.Issue("];

    private static string Counted(string file, int number, string line, SortedDictionary<string, long> places)
    {
        if (!Hostile.Any(file.StartsWith) || NoRefusals.Any(line.Contains) || !Refusal().IsMatch(line)) return line;
        string place = $"{file}:{number}: {line.Trim().Replace("\\", "", StringComparison.Ordinal).Replace('"', '\'')}";
        places[place] = 0;
        return Refusal().Replace(line, found => $"{found.Groups[1]}global::Hhs.Model.Reached.At(\"{place}\") + {found.Groups[2]}", 1);
    }

    // Where a peer's bytes come to in a page. Elsewhere callers on this machine are refused, or it is for nodes and originals.
    private static readonly string[] Hostile =
        ["src/Model/", "src/Protocols/Channel/", "src/Protocols/Handshake/", "src/Protocols/Features/PartialSync/",
            "src/Protocols/Session/", "src/Protocols/Sync/", "src/Protocols/Wire/"];

    private const string Counter = """
        namespace Hhs.Model;
        public static class Reached
        {
            private static readonly System.Collections.Concurrent.ConcurrentDictionary<string, long> Places = new();
            static Reached() => AppDomain.CurrentDomain.ProcessExit += (_, _) =>
                { foreach (var (place, times) in Places) Console.WriteLine($"reached\t{place}\t{times}"); };
            public static string At(string place) { Places.AddOrUpdate(place, 1, (_, times) => times + 1); return ""; }
        }
        """;

    [GeneratedRegex("""((?:\(RejectCode\.\w+, |\bInvalid\())(\$?")""")]
    private static partial Regex Refusal();
}
