using Hhs.Bench.Peers;
using Hhs.Peer;

namespace Hhs.Bench.GroupAims;

/// <summary>Measures a write and a query in a member's app that is online. The app has a process of its own.</summary>
internal static class AppRows
{
    public static async Task<Comparison[]> MeasureAsync(GroupAimsOptions options, ClubHistories histories, string folder)
    {
        var shape = new GroupShape(options.Posts, options.UsualGuests);
        await using var club = await Club.StartAsync(histories.Of(shape));
        using var app = new ColdProcess("group-aims-app", Path.Combine(folder, "app"), $"{options.Posts}", await club.InviteAsync());

        Comparison[] lines =
        [
            new($"a write at {options.Posts:N0} posts, ms", "", new()),
            new("the same with the work after the call, ms", "", new()),
            new($"a query at {options.Posts:N0} posts, ms", "", new()),
        ];
        for (int round = -1; round < options.Rounds; round++)
        {
            double[] figures = await app.AskAsync($"{options.Writes}");
            if (round < 0) continue;   // The first round warms up.
            foreach (var (line, figure) in lines.Zip(figures)) line.Ours.Add(figure);
        }
        return lines;
    }

    /// <summary>The measured app. For each line of its input it makes so many writes and queries, and prints the figures of the three lines.</summary>
    public static async Task ServeAsync(TextWriter output, string folder, int posts, string invitation)
    {
        await using var app = await MemberApp.OpenAsync(new HhsPeer { Folder = folder }, invitation);
        await app.WhenShownAsync(posts - 1);
        while (await Console.In.ReadLineAsync() is { } line)
        {
            Figures calls = new(), writes = new(), queries = new();
            for (int end = posts + int.Parse(line); posts < end; posts++)
            {
                double start = ProcessorMilliseconds();
                await app.PostAsync(posts);
                calls.Add(ProcessorMilliseconds() - start);
                await Task.Delay(TimeForSeal);
                writes.Add(ProcessorMilliseconds() - start);

                start = ProcessorMilliseconds();
                if (await app.NewestAsync() != posts) throw new InvalidOperationException("the query misses the last write");
                queries.Add(ProcessorMilliseconds() - start);
            }
            output.WriteLine(FormattableString.Invariant($"{calls.Median} {writes.Median} {queries.Median}"));
        }
    }

    private static double ProcessorMilliseconds() => Environment.CpuUsage.TotalTime.TotalMilliseconds;

    private static readonly TimeSpan TimeForSeal = TimeSpan.FromMilliseconds(30);
}
