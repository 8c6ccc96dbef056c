using System.Diagnostics;
using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Peer;

namespace Hhs.Bench.RuledSpaces;

/// <summary>The measured app, with the calls of group-page.mjs. It also runs on the previous release's libraries, so it uses only their API.</summary>
internal sealed class GroupApp
{
    private readonly ProcessorSteps _steps = new();

    /// <summary>Makes one visit, and prints its <see cref="GroupVisit"/> as JSON.</summary>
    public static async Task RunAsync(TextWriter output, string folder, VisitKind kind, string secret)
    {
        await using var peer = new HhsPeer { Folder = folder };
        output.WriteLine(JsonSerializer.Serialize(await new GroupApp().VisitAsync(peer, kind, secret)));
    }

    private async Task<GroupVisit> VisitAsync(HhsPeer peer, VisitKind kind, string secret)
    {
        var space = await _steps.RunAsync("open", () =>
            kind == VisitKind.Join ? peer.JoinSpaceAsync<Coop>("coop", secret) : peer.RuledSpaceAsync<Coop>("coop"));
        if (kind == VisitKind.Appoint) await space.AppointSealerAsync(secret);
        string me = await space.AuthorAsync();
        var screen = await ReadScreenAsync(space);
        var posts = space.Map(coop => coop.Posts);
        string written = await _steps.RunAsync("write", () => posts.AddAsync(new(me, At: -1, "Hello")));
        while (screen.IsSealer && !await space.IsFinalAsync(coop => coop.Posts, written)) await Task.Delay(250);

        double seconds = ProcessorSteps.Seconds(), untilIdle = await IdleWait.AfterAsync(kind, ProcessorSteps.Seconds);
        double heap = GC.GetTotalMemory(forceFullCollection: true);
        using var self = Process.GetCurrentProcess();
        return new(screen with { Posts = await posts.CountAsync() }, me, $"{_steps}")
        {
            Seconds = seconds, SecondsUntilIdle = untilIdle, HeapMiB = heap / (1 << 20), PeakMiB = self.PeakWorkingSet64 >> 20,
        };
    }

    private async Task<GroupScreen> ReadScreenAsync(IRuledSpace<Coop> space)
    {
        var (posts, handle) = (space.Map(coop => coop.Posts), await space.SpaceAsync());
        var people = await _steps.RunAsync("people", () => space.Map(coop => coop.People).ToDictionaryAsync());
        var review = await _steps.RunAsync("review", () => handle.ReviewAsync());
        var sealer = await _steps.RunAsync("sealer", () => space.SealerAsync());
        var threads = await _steps.RunAsync("newest", () =>
            posts.Where(post => post.ReplyTo == null).OrderByDescending(post => post.At).Take(GroupScreen.PageSize).ToListAsync());
        await ForThreadsAsync("replies", key => posts.Where(post => post.ReplyTo == key).OrderBy(post => post.At).ToListAsync());
        bool[] marks = await ForThreadsAsync("marks", key => space.IsFinalAsync(coop => coop.Posts, key));
        string?[] refusals = await ForThreadsAsync("buttons", key => space.WhyRefusedAsync((coop, change) => change.Remove(coop.Posts, key)));
        var members = await _steps.RunAsync("members", () => handle.Object.MembersAsync());
        int loans = review.Count(work => work.Operations is [{ Member.Name: "Loans" }]);
        return new(string.Join('|', threads.Select(thread => thread.Value.Text)), Posts: 0, members.Count, people.Count, loans,
            marks.Count(isFinal => isFinal), refusals.Count(reason => reason is not null), sealer.IsThisDevice);

        Task<T[]> ForThreadsAsync<T>(string name, Func<string, Task<T>> read) =>
            _steps.RunAsync(name, () => Task.WhenAll(threads.Select(thread => read(thread.Key))));
    }

    private sealed record Post(string By, long At, string Text, string? ReplyTo = null);

    private sealed record Person(string Name);

    private sealed record Coop(MapMember<Post> Posts, MapMember<Person> People);
}
