using System.Text.RegularExpressions;
using Hhs.Actors.Settings;
using Hhs.Actors.Telemetry;
using Hhs.Protocols;
using static Hhs.Repository.Tests.Rule;

namespace Hhs.Repository.Tests;

/// <summary>What the documents say about the repository is so.</summary>
public sealed partial class DocumentTests
{
    public static TheoryData<string> DocumentsWithSamples => [.. Markdown().Where(file => Repository.Read(file).Contains(SampleMark, StringComparison.Ordinal))];

    [Fact]
    [Refuses("README.md", "<!--", Instead = SampleMark)]
    public void The_readme_and_the_tutorial_have_samples() =>
        Assert.Subset(DocumentsWithSamples.Select(row => row.Data).ToHashSet(), new HashSet<string> { "README.md", "docs/types/custom-type.md" });

    [Theory]
    [MemberData(nameof(DocumentsWithSamples))]
    [Refuses("README.md", "posts.Frobnicate(", Instead = "posts.AddAsync(", For = "README.md")]
    public void Every_line_of_a_documented_sample_appears_in_the_test_that_runs_it(string document)
    {
        string text = Repository.Read(document);
        var samples = Sample().Matches(text);
        Assert.Equal(text.Split(SampleMark).Length - 1, samples.Count);   // a mark without its code would be passed by
        foreach (var sample in samples.Some())
        {
            var tested = Repository.Lines(sample.Groups["file"].Value).Select(Bare).ToHashSet(StringComparer.Ordinal);
            Assert.DoesNotContain(sample.Groups["code"].Value.Split('\n').Select(Bare), line => line.Length > 0 && !tested.Contains(line));
        }
    }

    // Tests find blocks by their language and their mark, so a block without these would never run.
    [Fact]
    [Refuses("README.md", "```\nls\n```\n")]
    [Refuses("README.md", "```csharp\nRun();\n```\n")]
    public void Every_code_block_names_its_language_and_every_CSharp_block_names_its_test() =>
        NoneOf(InPages(Block()).Where(block => !IsAccountedFor(block.Match.Groups["language"].Value, block.Match.Groups["test"])).Select(Shown),
            "name the block's language, and above C# the file that tests it");

    [Fact]
    [Refuses("tests/Actors.Tests/Samples/PollType.cs", "\n", Times = 150)]
    public void The_custom_type_of_the_tutorial_has_fewer_than_150_lines()
    {
        int lines = ((string[])["PollType.cs", "PollMessages.cs"]).Sum(file => Repository.Lines($"tests/Actors.Tests/Samples/{file}").Count());
        Assert.InRange(lines, 1, 149);
    }

    [Fact]
    [Refuses("README.md", "[gone](docs/gone.md)")]
    [Refuses("README.md", "[gone](#gone)")]
    public void Every_link_between_documents_points_to_an_existing_page_and_heading()
    {
        var broken = InPages(Link())
            .Select(link => (link.File, To: link.Match.Groups["to"].Value))
            .Where(link => !link.To.Contains("://", StringComparison.Ordinal))
            .Where(link => !Leads(Path.GetDirectoryName(Repository.At(link.File))!, link.To.StartsWith('#') ? Path.GetFileName(link.File) + link.To : link.To));
        NoneOf(broken.Select(link => $"{link.File}: {link.To}"), "no such page or heading");
    }

    [Fact]
    [Refuses("src/Bad.cs", "//" + " See docs/gone.md.")]
    public void Every_page_that_a_comment_names_exists_with_its_heading() =>
        NoneOf(InComments(NamedPage()).Where(page => !Leads(Repository.Root, page.Match.Value)).Select(Shown), "no such page or heading");

    [Fact]
    [Refuses("src/Bad.cs", "//" + " Source: hearsay.")]
    public void Every_Source_comment_cites_a_manual_page_a_paper_or_a_standard() =>
        NoneOf(InComments(Source()).Where(source => !Citation().IsMatch(source.Match.Value)).Select(Shown), "name a page, a paper or a standard");

    [Fact]
    [Refuses("docs/protocol/numbers.md", "`0x7e`", Instead = "`0x10`")]
    public void The_documented_protocol_numbers_match_the_code()
    {
        var table = Repository.Read("docs/protocol/numbers.md").Split('\n').Where(line => line.StartsWith('|')).Select(line => line.Split('|', StringSplitOptions.TrimEntries)).ToArray();

        Assert.Equal(Enumerable.Range(0, 256).Where(first => IsKnown([(byte)first, 1, .. new byte[257]])), Taken("frames"));
        Assert.Equal(Enumerable.Range(0, 256).Where(second => IsKnown([2, (byte)second, .. new byte[17]])), Taken("control frames"));
        // A node says again what it knows of what another one has said.
        byte[] known = MuxCodec.Write(MuxCodec.Read((byte[])[2, 0x10, .. new byte[16], 0xff, 0xff, 0xff]));
        Assert.Equal(BitsOf(known[^3]), Taken("the hello's byte of bits"));
        Assert.Equal(BitsOf(known[^2]), Taken("the hello's rank"));
        Assert.Equal([MuxCodec.Write(new MuxFrame.Hello(default))[^1]], Taken("the hello's version"));

        static IEnumerable<int> BitsOf(byte bits) => Enumerable.Range(0, 8).Select(bit => 1 << bit).Where(bit => (bits & bit) != 0);

        static bool IsKnown(byte[] frame) => MuxCodec.Read(frame) is not MuxFrame.Dropped;

        // The rows of a group have its name in the first one only, and there what is next free.
        IEnumerable<int> Taken(string group)
        {
            int first = Array.FindIndex(table, row => Bracket().Replace(row[1], "$1").Split(',')[0] == group);
            var rows = table.Skip(first).Take(1).Concat(table.Skip(first + 1).TakeWhile(row => row[1].Length == 0)).Select(row => Number(row[2])).ToArray();
            if (table[first][4] != "none") Assert.DoesNotContain(Number(table[first][4]), rows);
            return rows;
        }

        static int Number(string cell) => Convert.ToInt32(cell.Trim('`'), 16);
    }

    [Fact]
    [Refuses("README.md", "`src/Gone.cs`")]
    public void Every_file_that_a_document_names_exists() =>
        NoneOf(InPages(NamedFile()).Where(file => !Path.Exists(Repository.At(file.Match.Groups["path"].Value))).Select(Shown), "no such file");

    [Fact]
    [Refuses("docs/operations/troubleshooting.md", "| `the moon is made of cheese` | |\n")]
    public void Every_message_on_the_troubleshooting_page_exists_in_the_code()
    {
        var scripts = Repository.Files.Where(file => file.StartsWith("src/Tab/", StringComparison.Ordinal) && file.EndsWith(".js", StringComparison.Ordinal));
        string code = string.Concat(Repository.ProductSources.Concat(scripts).Select(Repository.Read));
        string[] messages = [.. Repository.Read("docs/operations/troubleshooting.md").Split('\n')
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal))
            .SelectMany(line => Quoted().Matches(line.Split(" | ")[0]).SelectMany(message => Filled().Split(message.Groups["text"].Value)))
            .Select(words => words.Trim(' ', ':', '(', ')', ',', ';'))
            .Where(words => words.Length > 9 && words != "Connection refused")];   // the system says that
        Assert.NotEmpty(messages);
        NoneOf(messages.Where(words => !code.Contains(words, StringComparison.Ordinal)), "no such message");
    }

    [Fact]
    [Refuses("README.md", "`hhs.sync.no-such-key`")]
    public void Every_setting_that_a_document_names_exists()
    {
        NoneOf(InPages(Setting()).Where(setting => !Exists(setting.Match.Groups["key"].Value)).Select(Shown), "no such setting");

        static bool Exists(string key) => HhsSettings.Reference.HasPath(key) || HhsSettings.Reference.HasPath("hhs." + key);
    }

    [Fact]
    [Refuses("src/Bad.cs", "meter.CreateCounter<long>(\"hhs.undocumented\")")]
    public void The_documented_metrics_match_the_metrics_in_the_code()
    {
        var made = Repository.ProductSources.SelectMany(file => Instrument().Matches(Repository.Read(file))).Select(m => m.Groups[1].Value).Order(StringComparer.Ordinal);
        string instrumentsSection = Repository.Read("docs/operations/metrics.md").Split("## Instruments")[1];
        var documented = Regex.Matches(instrumentsSection, @"`(hhs\.[a-z._]+)`").Select(m => m.Groups[1].Value).Order(StringComparer.Ordinal);
        Assert.Equal(made.Some(), documented);
        Assert.Contains($"`{HhsMeter.Name}`", Repository.Read("docs/operations/metrics.md"), StringComparison.Ordinal);
    }

    private static IEnumerable<string> Markdown() => Repository.Files.Where(f => f.EndsWith(".md", StringComparison.Ordinal)).Some();

    private static IEnumerable<(string File, Match Match)> InPages(Regex pattern) =>
        Markdown().SelectMany(file => pattern.Matches(Repository.Read(file)).Select(match => (file, match))).Some();

    private static IEnumerable<(string File, Match Match)> InComments(Regex pattern) =>
        Comments().SelectMany(comment => pattern.Matches(comment.Text).Select(match => (comment.File, match))).Some();

    private static string Shown((string File, Match Match) found) => $"{found.File}: {found.Match.Value}";

    private static bool IsAccountedFor(string language, Group test) => test.Success ? File.Exists(Repository.At(test.Value)) : language is not ("" or "csharp");

    // Comments of code and configuration, each as one text, whatever its lines.
    private static IEnumerable<(string File, string Text)> Comments()
    {
        foreach (string file in Repository.Files.Where(f => Path.GetExtension(f) is ".cs" or ".conf" or ".targets" or ".csproj"))
        {
            var lines = new List<string>();
            foreach (string line in Repository.Lines(file).Append(""))
            {
                if (Comment().Match(line) is { Success: true } comment) lines.Add(comment.Groups["text"].Value.Trim());
                else if (lines.Count > 0)
                {
                    yield return (file, string.Join(' ', lines));
                    lines.Clear();
                }
            }
        }
    }

    private static bool Leads(string folder, string to)
    {
        string[] parts = to.Split('#');
        string path = Path.Combine(folder, parts[0]);
        return Path.Exists(path) && (parts.Length == 1 || Headings(path).Contains(parts[1]));
    }

    // As they are in a link: in lower case, without punctuation, spaces as hyphens.
    private static HashSet<string> Headings(string path)
    {
        var headings = new HashSet<string>(StringComparer.Ordinal);
        bool isCode = false;
        foreach (string line in File.ReadLines(path))
        {
            isCode ^= line.StartsWith("```", StringComparison.Ordinal);
            if (isCode || !Heading().IsMatch(line)) continue;
            string name = Punctuation().Replace(Bracket().Replace(line.TrimStart('#').Trim(), "$1").ToLowerInvariant(), "").Replace(' ', '-'), only = name;
            for (int again = 1; !headings.Add(only); again++) only = $"{name}-{again}";
        }
        return headings;
    }

    // A document shows code at its own indent, and a method of the sample as a local function.
    private static string Bare(string line) => line.Trim().Replace("private static", "static", StringComparison.Ordinal);

    private const string SampleMark = "<!-- sample:";

    [GeneratedRegex(@"<!-- sample: (?<file>\S+) -->\n```(csharp|razor)\n(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Sample();

    [GeneratedRegex(@"(<!-- (sample|run by): (?<test>\S+) -->\n)?^```(?<language>\w*)\n.*?^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex Block();

    [GeneratedRegex(@"\]\((?<to>[^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\[([^]]*)\]\([^)]*\)")]
    private static partial Regex Bracket();

    [GeneratedRegex("^#{1,6} ")]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex Punctuation();

    [GeneratedRegex(@"(?:^|[^:""\w])(?://+|#+|<!--)\s(?<text>.*)$")]
    private static partial Regex Comment();

    [GeneratedRegex(@"(?<![\w/.-])[A-Za-z][\w./-]*\.md\b(#[\w-]+)?")]
    private static partial Regex NamedPage();

    [GeneratedRegex(@"\bSource:.*?(?=</|$)")]
    private static partial Regex Source();

    [GeneratedRegex(@"\.md\b|\bRFC \d|\(\d{4}\)|\bWHATWG\b|\bZIP-215\b")]
    private static partial Regex Citation();

    [GeneratedRegex(@"`(?<path>(src|extensions|tests|docs|hocon|bench|build)/[\w./-]*[\w/])`")]
    private static partial Regex NamedFile();

    [GeneratedRegex("`(?<text>[^`]+)`")]
    private static partial Regex Quoted();

    // What differs from one message to the next: names, numbers, addresses, and what was left out.
    [GeneratedRegex(@"\.\.\.|\d+|'[^']*'|\S*://\S*")]
    private static partial Regex Filled();

    [GeneratedRegex(@"`(?<key>(hhs\.)?(journal|objects|transport|mesh|sync)\.[a-z]+(-[a-z]+)+)( = \w+)?`")]
    private static partial Regex Setting();

    [GeneratedRegex(@"Create(?:Counter|UpDownCounter|Histogram|ObservableGauge|Gauge)<\w+>\(\s*""([^""]+)""")]
    private static partial Regex Instrument();
}
