using System.Text.Json;
using Hhs.Actors.Collections;
using Hhs.Groups;
using Hhs.Peer;

namespace Hhs.Bench.GroupAims;

/// <summary>The measured app. It joins a group, and makes the calls that <see cref="GroupApp"/> makes on a space with rules.</summary>
internal sealed class NewcomerApp
{
    private readonly ProcessorSteps _steps = new();

    /// <summary>Makes the first visit, and prints its <see cref="GroupVisit"/> as JSON.</summary>
    public static async Task RunAsync(TextWriter output, string folder, string invitation)
    {
        await using var peer = new HhsPeer { Folder = folder };
        output.WriteLine(JsonSerializer.Serialize(await new NewcomerApp().VisitAsync(peer, invitation)));
    }

    private async Task<GroupVisit> VisitAsync(HhsPeer peer, string invitation)
    {
        var group = await _steps.RunAsync("open", () => peer.Groups.JoinAsync<Coop>("coop", invitation));
        var screen = await ReadScreenAsync(group);
        var posts = group.Map(coop => coop.Posts);
        await _steps.RunAsync("write", () => posts.AddAsync(new(group.Me, At: -1, "Hello")));
        double seconds = ProcessorSteps.Seconds(), untilIdle = await IdleWait.AfterAsync(VisitKind.Join, ProcessorSteps.Seconds);
        return new(screen with { Posts = await posts.CountAsync() }, group.Me, $"{_steps}") { Seconds = seconds, SecondsUntilIdle = untilIdle };
    }

    private async Task<GroupScreen> ReadScreenAsync(IGroup<Coop> group)
    {
        var posts = group.Map(coop => coop.Posts);
        var people = await _steps.RunAsync("people", () => group.Map(coop => coop.People).ToDictionaryAsync());
        var review = await _steps.RunAsync("review", () => group.ReviewAsync());
        var status = await _steps.RunAsync("status", () => group.StatusAsync());
        var threads = await _steps.RunAsync("newest", () =>
            posts.Where(post => post.ReplyTo == null).OrderByDescending(post => post.At).Take(GroupScreen.PageSize).ToListAsync());
        await ForThreadsAsync("replies", key => posts.Where(post => post.ReplyTo == key).OrderBy(post => post.At).ToListAsync());
        bool[] marks = await ForThreadsAsync("marks", key => group.IsFinalAsync(coop => coop.Posts, key));
        string?[] refusals = await ForThreadsAsync("buttons", key => group.WhyRefusedAsync((coop, change) => change.Remove(coop.Posts, key)));
        var members = await _steps.RunAsync("members", () => group.MembersAsync());
        return new(string.Join('|', threads.Select(thread => thread.Value.Text)), Posts: 0, members.Count, people.Count, review.Count,
            marks.Count(isFinal => isFinal), refusals.Count(reason => reason is not null), status.IsSealer);

        Task<T[]> ForThreadsAsync<T>(string name, Func<string, Task<T>> read) =>
            _steps.RunAsync(name, () => Task.WhenAll(threads.Select(thread => read(thread.Key))));
    }

    private sealed record Post(string By, long At, string Text, string? ReplyTo = null);

    private sealed record Person(string Name);

    private sealed record Coop(MapMember<Post> Posts, MapMember<Person> People);
}
