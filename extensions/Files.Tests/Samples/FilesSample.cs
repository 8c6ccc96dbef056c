using Hhs.Actors.Node;

namespace Hhs.Files.Tests.Samples;

/// <summary>The C# of docs/data/files.md.</summary>
public sealed class FilesSample : Scratch
{
    internal sealed record Person(string Name, string Town);

    [Fact(Timeout = Hang.Test)]
    public async Task The_sample_of_the_manual_imports_a_CSV_file_and_moves_the_map_to_another_node_by_archive()
    {
        string folder = Path.GetDirectoryName(Write("people.csv", "email;name;town\nann@x.example;Ann;Rome\n"))!;
        var node = Node;
        await using var other = await HhsNode.StartAsync(new());
        string csv = Path.Combine(folder, "people.csv"), archive = Path.Combine(folder, "people.hhs");

        var people = node.Map<Person>("people");
        var report = await people.ImportAsync(csv, new() { Key = "email" });
        foreach (var (line, why) in report.Problems) Console.WriteLine($"line {line}: {why}");
        foreach (string note in report.Notes) Console.WriteLine(note);

        await people.ExportAsync(csv);
        var record = await people.RecordAsync();
        await node.ExportArchiveAsync([record.Id], archive);
        await other.ImportArchiveAsync(archive);                     // checked entry by entry

        Assert.Equal("1 added, 0 changed, 0 as they were, 0 not taken", report.ToString());
        Assert.Equal(new Person("Ann", "Rome"), await people.GetAsync("ann@x.example"));
        Assert.Equal("Rome", (await other.Map<Person>("people").GetAsync("ann@x.example"))!.Town);
    }
}
