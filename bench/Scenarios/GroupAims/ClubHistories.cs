using Hhs.Groups.Tests;

namespace Hhs.Bench.GroupAims;

/// <summary>Writes each <see cref="ClubHistory"/> once, and keeps it in a folder for the other rows and for later runs.</summary>
internal sealed class ClubHistories(TextWriter output, string folder)
{
    /// <summary>Returns the folder that a command line names, or null.</summary>
    public static string? FolderIn(string[] words) => words.LastOrDefault(word => word.StartsWith(Option, StringComparison.Ordinal))?[Option.Length..];

    /// <inheritdoc cref="ClubHistory.Write"/>
    public MemoryGroupStore Of(GroupShape shape, int? since = null)
    {
        string file = Path.Combine(Directory.CreateDirectory(folder).FullName, $"club-{shape.Posts}-{shape.Guests}-since-{since}");
        if (File.Exists(file)) return Load(file);
        var before = Environment.CpuUsage.TotalTime;
        var logs = ClubHistory.Write(shape, since);
        double seconds = (Environment.CpuUsage.TotalTime - before).TotalSeconds;
        output.WriteLine($"Wrote a group of {shape.Posts:N0} posts and {shape.Guests:N0} guests in {seconds:0.0} s.");
        Save(logs, $"{file}.new");
        File.Move($"{file}.new", file);
        return logs;
    }

    private static void Save(MemoryGroupStore logs, string file)
    {
        using var writer = new BinaryWriter(File.Create(file));
        foreach (string log in logs.Logs)
        {
            for (int position = 0; position < logs.CountOf(log); position++)
            {
                var record = logs.Read(log, position).Span;
                writer.Write(log);
                writer.Write(record.Length);
                writer.Write(record);
            }
        }
    }

    private static MemoryGroupStore Load(string file)
    {
        var logs = new MemoryGroupStore();
        using var reader = new BinaryReader(new MemoryStream(File.ReadAllBytes(file)));
        while (reader.BaseStream.Position < reader.BaseStream.Length) logs.Append(reader.ReadString(), reader.ReadBytes(reader.ReadInt32()));
        return logs;
    }

    public const string Option = "--histories=";
}
