using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Hosting.Tests.Login.Transactions;
using Hhs.Login;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;

namespace Hhs.Hosting.Tests.Login;

/// <summary>A write is refused only after its device's earlier writes to other collections are judged.</summary>
public sealed class WriteOrderTests
{
    private const string Jobs = "boards/jobs", Visits = "boards/visits", Parts = "boards/parts";

    private Func<Change<Card>, Task> _beforeCheck = _ => Task.CompletedTask;

    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task Dependent_writes_in_three_collections_are_all_saved_also_after_an_offline_restart(bool restarts)
    {
        await using var server = await StartAsync();
        var store = new MemoryJournal();
        await using var before = await OpenAndLeaveAsync(server, store);
        await PutAsync(before, Jobs, "job");
        await PutAsync(before, Visits, "visit", needs: "jobs/job");
        await PutAsync(before, Parts, "part", needs: "visits/visit");
        if (restarts) await before.DisposeAsync();

        var jobMayPass = PauseCheckOf(Jobs);
        await using var restarted = restarts ? await UserDevice.LogInAsync(server, "ann", store) : null;
        var ann = restarted ?? before;
        if (!restarts) await ann.ComeBackAsync(server);
        await HearsAboutAsync(ann, Visits, Parts);
        jobMayPass.SetResult();

        Assert.Empty(await RejectedAsync(ann));
        Assert.Equal(["visits/visit"], await server.TitlesAsync("parts"));
    }

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(0), InlineData(1)]
    public async Task Writes_that_each_need_the_previous_one_in_another_collection_are_saved(int millisecondsApart)
    {
        await using var server = await StartAsync();
        var clock = new StoppedClock();
        await using var ann = await OpenAndLeaveAsync(server, clock: clock);
        string[] names = [Parts, Visits, Jobs];
        string previous = "";
        for (int i = 0; i < 12; i++)
        {
            await PutAsync(ann, names[i % 3], $"{i}", needs: previous);
            previous = $"{names[i % 3]["boards/".Length..]}/{i}";
            clock.Now += TimeSpan.FromMilliseconds(millisecondsApart);
        }
        await ann.ComeBackAsync(server);
        Assert.Empty(await RejectedAsync(ann));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Only_invalid_writes_and_the_writes_that_depend_on_them_are_refused()
    {
        await using var server = await StartAsync();
        var clock = new StoppedClock();
        await using var ann = await OpenAndLeaveAsync(server, clock: clock);
        for (int i = 0; i < 6; i++)
        {
            await PutAsync(ann, Jobs, $"job {i}", needs: i % 2 == 0 ? "parts/missing" : "");
            clock.Now += TimeSpan.FromMilliseconds(1);
            await PutAsync(ann, Visits, $"visit {i}", needs: $"jobs/job {i}");
            clock.Now += TimeSpan.FromMilliseconds(1);
        }
        await ann.ComeBackAsync(server);
        Assert.Equal(["job 0", "job 2", "job 4", "visit 0", "visit 2", "visit 4"], await RejectedAsync(ann));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task Bad_writes_with_equal_times_in_two_collections_are_both_refused()
    {
        await using var server = await StartAsync();
        await using var ann = await OpenAndLeaveAsync(server, clock: new());
        await PutAsync(ann, Jobs, "job", needs: "visits/visit");
        await PutAsync(ann, Visits, "visit", needs: "jobs/job");
        await ann.ComeBackAsync(server);
        Assert.Equal(["job", "visit"], await RejectedAsync(ann));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_dependent_write_waits_for_an_earlier_write_to_an_unchecked_collection_that_is_not_open_yet()
    {
        await using var server = await new TeamServer
        {
            Callback = () => Access.Write,
            Collections = hhs =>
            {
                hhs.AddMaps<Card>("boards");
                hhs.AddLogs<Card>("visits").Check((Change<Card> change, IReplicatedMaps<Card> boards) => NeedsAsync(change, boards));
            },
        }.StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        var (jobs, visits) = (await ann.OpenAsync(Jobs), await ann.LogAsync<Card>("visits/a"));
        await ann.LeaveAsync();
        await jobs.PutAsync("job", new(""));
        await visits.AppendAsync(new("jobs/job"));

        await ComeBackWithJobsLastAsync(ann, server, "visits/a");
        Assert.Empty((await ann.SavedAsync("visits/a")).Refused);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_write_waits_for_a_saved_write_that_a_restored_server_has_lost()
    {
        using var folder = new DataFolder();
        using var backup = new DataFolder();
        var store = new MemoryJournal();
        await using (var first = await CreateServer().StartAsync(folder)) await (await OpenAndLeaveAsync(first, store)).DisposeAsync();
        foreach (string file in Directory.GetFiles(folder.Path)) File.Copy(file, Path.Combine(backup.Path, Path.GetFileName(file)));
        await using var lost = await CreateServer().StartAsync(folder);
        await using var ann = await UserDevice.LogInAsync(lost, "ann", store);
        await PutAsync(ann, Jobs, "job");
        await ann.SavedAsync(Jobs);
        await ann.LeaveAsync();
        await PutAsync(ann, Visits, "visit", needs: "jobs/job");

        await using var restored = await CreateServer().StartAsync(backup);
        await ComeBackWithJobsLastAsync(ann, restored, Visits);
        Assert.Empty(await RejectedAsync(ann));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_transaction_waits_for_an_earlier_write_to_a_map()
    {
        await using var server = await CreateServer().StartAsync((_, hhs) => hhs.AddSpaces<Shop>("shops")
            .Check(async (IReplicatedMaps<Card> boards) => await boards["jobs"].GetAsync("job") is null ? "There is no such job." : null));
        await server.Shop().RestockAsync(1);
        await using var ann = await server.EnterAsync("ann");
        await ann.OpenAsync(Jobs);
        await ann.LeaveAsync();
        await PutAsync(ann, Jobs, "job");
        await ann.Shop().SellAsync("ann");

        await ComeBackWithJobsLastAsync(ann, server, Shops.Name);
        Assert.Empty((await ann.SavedAsync(Shops.Name)).Refused);
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_dependent_write_waits_until_the_failing_check_of_an_earlier_write_recovers()
    {
        await using var server = await StartAsync();
        await using var ann = await OpenAndLeaveAsync(server);
        ann.Peer.Login.Order.Unsaved.TroubleTimeout = Hang.Wait;
        await WriteJobAndVisitWhileJobsFailAsync(ann, server);
        await HearsAboutAsync(ann, Visits);
        _beforeCheck = _ => Task.CompletedTask;
        Assert.Empty(await RejectedAsync(ann));
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_server_check_that_keeps_failing_delays_the_other_collections_only_for_a_while()
    {
        await using var server = await StartAsync();
        await using var ann = await OpenAndLeaveAsync(server);
        ann.Peer.Login.Order.Unsaved.TroubleTimeout = TimeSpan.FromSeconds(1);
        await WriteJobAndVisitWhileJobsFailAsync(ann, server);
        await PutAsync(ann, Visits, "later");

        Assert.Equal("visit", Assert.Single((await ann.SavedAsync(Visits)).Refused).Key);
        Assert.Equal([""], await server.TitlesAsync("visits"));
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_refusal_does_not_wait_for_a_later_write()
    {
        await using var server = await StartAsync();
        var clock = new StoppedClock();
        await using var ann = await OpenAndLeaveAsync(server, clock: clock);
        await PutAsync(ann, Visits, "visit", needs: "jobs/job");
        clock.Now += TimeSpan.FromMilliseconds(1);
        await PutAsync(ann, Jobs, "job");
        var jobMayPass = PauseCheckOf(Jobs);

        await ann.ComeBackAsync(server);
        Assert.Single((await ann.SavedAsync(Visits)).Refused);
        jobMayPass.SetResult();
    }

    [Fact(Timeout = Hang.Test)]
    public async Task A_device_that_never_answers_the_servers_question_about_its_earlier_writes_does_not_block_other_devices()
    {
        await using var server = await StartAsync();
        await using var ann = await UserDevice.LogInAsync(server, "ann");
        await using var eve = await UserDevice.LogInAsync(server, "eve");
        eve.Outgoing = message => message is LoginMessage.Recheck ? null : message;
        await PutAsync(eve, Visits, "bad", needs: "jobs/job");
        await HearsAboutAsync(eve, Visits);

        await PutAsync(ann, Visits, "good");
        await ann.SavedAsync(Visits);
        Assert.Equal([""], await server.TitlesAsync("visits"));
    }

    private Task<TeamServer> StartAsync() => CreateServer().StartAsync();

    private TeamServer CreateServer() => new()
    {
        Callback = () => Access.Write,
        Collections = hhs => hhs.AddMaps<Card>("boards").Check(async (Change<Card> change, IReplicatedMaps<Card> boards) =>
        {
            await _beforeCheck(change);
            return await NeedsAsync(change, boards);
        }),
    };

    // A card's title names the card that must exist, as in "jobs/17".
    private static async Task<string?> NeedsAsync(Change<Card> change, IReplicatedMaps<Card> boards) =>
        change.After!.Title.Split('/') is [var board, var key] && await boards[board].GetAsync(key) is null ? "It is missing." : null;

    private TaskCompletionSource PauseCheckOf(string name)
    {
        var mayPass = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _beforeCheck = change => change.Name == name ? mayPass.Task : Task.CompletedTask;
        return mayPass;
    }

    private async Task WriteJobAndVisitWhileJobsFailAsync(UserDevice device, TeamServer server)
    {
        _beforeCheck = change => change.Name == Jobs ? throw new TimeoutException() : Task.CompletedTask;
        await PutAsync(device, Jobs, "job");
        await PutAsync(device, Visits, "visit", needs: "jobs/job");
        await device.ComeBackAsync(server);
        await device.WhenAsync(state => state.Trouble?.Contains("cannot check") == true, Jobs);
    }

    private static async Task<UserDevice> OpenAndLeaveAsync(TeamServer server, IJournal? store = null, StoppedClock? clock = null)
    {
        var device = await UserDevice.LogInAsync(server, "ann", store, time: clock);
        foreach (string name in new[] { Jobs, Visits, Parts }) await device.OpenAsync(name);
        await device.LeaveAsync();
        return device;
    }

    // The device's request for the jobs reaches the server only after the check of another collection has run.
    private static async Task ComeBackWithJobsLastAsync(UserDevice device, TeamServer server, string other)
    {
        device.Outgoing = message => message is LoginMessage.Open { Name: Jobs } ? null : message;
        await device.ComeBackAsync(server);
        await HearsAboutAsync(device, other);
        device.Outgoing = message => message;
        await device.Peer.Loop.InvokeAsync(() => device.Peer.Login.RequestOpen(device.Peer.Login.Find(Jobs)!));
    }

    private static async Task PutAsync(UserDevice device, string name, string key, string needs = "") =>
        await (await device.OpenAsync(name)).PutAsync(key, new(needs));

    private static Task HearsAboutAsync(UserDevice device, params string[] names) => Eventually.Holds(
        () => names.All(name => device.Heard.Any(message => ((message as LoginMessage.Held)?.Name ?? (message as LoginMessage.Refused)?.Name) == name)),
        "the checks have run");

    private static async Task<List<string>> RejectedAsync(UserDevice device)
    {
        var keys = new List<string>();
        foreach (string name in new[] { Jobs, Visits, Parts }) keys.AddRange((await device.SavedAsync(name)).Refused.Select(write => write.Key));
        return keys;
    }

    /// <summary>A clock whose date changes only when the test sets it. Its timers run as usual.</summary>
    private sealed class StoppedClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = DateTimeOffset.UtcNow;

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
