using Hhs.Actors.Journal;
using Hhs.Hosting.Tests.Login;
using Hhs.Login;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Model.Json;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Hhs.Hosting.Tests.Generations;

/// <summary>A second instance stalls in the middle of a deletion or forgetting, and the server goes on without it.</summary>
public sealed class InterruptedStepTests
{
    [Theory(Timeout = Hang.Test)]
    [InlineData(false), InlineData(true)]
    public async Task A_restarted_server_finishes_an_interrupted_erasure_by_itself(bool deletes)
    {
        using var folder = new DataFolder();
        await using (var first = await StartAsync())
        {
            await StopFinishingAsync(first);
            await first.Boards["a"].AddAsync(new("x"));
            var (steps, host) = Stalling(first, atCall: 2);
            var running = deletes ? steps.DeleteAsync("boards/a") : steps.ForgetAsync("boards/a");
            await await Task.WhenAny(running, host.Stalled.Task);
            Assert.Equal(["boards/a"], new GenerationStore(first.Node.Journal).PendingNames);
        }

        await using var server = await StartAsync();
        await Eventually.Holds(() => new GenerationStore(server.Node.Journal).PendingNames.Count == 0, "the step is finished");
        if (deletes) ServerErasureTests.AssertNothingLeft(server);
        else Assert.Equal(["x"], await server.TitlesAsync());

        Task<TeamServer> StartAsync() => new TeamServer().StartAsync((builder, _) => builder.Configuration["Hhs:data-directory"] = folder.Path);
    }

    [Fact(Timeout = Hang.Test)]
    public Task A_stalled_ForgetHistory_call_brings_no_data_back_after_the_collection_is_deleted() => AtEachCallAsync(
        steps => steps.ForgetAsync("boards/a"),
        meanwhile: server => server.Boards.DeleteAsync("a"),
        check: server => Task.Run(() => ServerErasureTests.AssertNothingLeft(server)));

    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(false), InlineData(true)]
    public Task A_stalled_erasure_that_resumes_does_not_harm_later_writes(bool deletes) => AtEachCallAsync(
        steps => deletes ? steps.DeleteAsync("boards/a") : steps.ForgetAsync("boards/a"),
        meanwhile: async server =>
        {
            await server.Boards["a"].AddAsync(new("later"));
            await server.Boards.ForgetHistoryAsync("a");
        },
        check: async server =>
        {
            Assert.Equal(["a"], await server.Boards.NamesAsync());
            Assert.Equal(deletes ? ["later"] : ["later", "x"], await server.TitlesAsync());
            Assert.Equal(2, server.Node.Journal.Objects.Count(stored => stored.EntryCount > 0));
        });

    private static async Task AtEachCallAsync(Func<GenerationSteps, Task> start, Func<TeamServer, Task> meanwhile, Func<TeamServer, Task> check)
    {
        await using var server = await new TeamServer().StartAsync();
        await StopFinishingAsync(server);
        int call = 1;
        for (; ; call++)
        {
            await server.Boards.DeleteAsync("a");
            await server.Boards["a"].AddAsync(new("x"));
            var (steps, host) = Stalling(server, call);
            var running = start(steps);
            await await Task.WhenAny(running, host.Stalled.Task);
            if (running.IsCompleted) break;
            await meanwhile(server);
            host.Resume.SetResult();
            await running;
            await check(server);
        }
        Assert.InRange(call, 7, 30);
    }

    // The server's background service would otherwise finish the stalled step at a moment of its own.
    private static Task StopFinishingAsync(TeamServer server) =>
        server.Services.GetServices<IHostedService>().OfType<PendingStepsService>().Single().StopAsync(CancellationToken.None);

    private static (GenerationSteps Steps, StallingHost Host) Stalling(TeamServer server, int atCall)
    {
        var host = new StallingHost(new NodeGenerationHost(server.Node, server.Services.GetServices<ServedName>(), _ => { }), atCall);
        return (new(host), host);
    }

    /// <summary>Passes calls on to a real host, and waits before one of the asynchronous ones that follow the stored intent.</summary>
    private sealed class StallingHost(IGenerationHost inner, int atCall) : IGenerationHost
    {
        private int _calls;

        public TaskCompletionSource Stalled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Resume { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public IJournal Journal => inner.Journal;

        public SecretKey Identity => inner.Identity;

        public TimeProvider Time => inner.Time;

        public IObjectHost Objects => inner.Objects;

        private bool IsPending => new GenerationStore(Journal).PendingNames.Count > 0;

        public Task WithStoreAsync(Action work) => CallAsync(() => inner.WithStoreAsync(work));

        public IReadOnlyList<Literal.Map> PayloadsOf(string name, long origin, long generation) => inner.PayloadsOf(name, origin, generation);

        public Task CreateAsync(string name, IReadOnlyList<Literal.Map> payloads) => CallAsync(() => inner.CreateAsync(name, payloads));

        public Task PrepareFilesAsync(ContentHash frozen, ContentHash? copy) => CallAsync(() => inner.PrepareFilesAsync(frozen, copy));

        public Task MoveRightsAsync(string name, IReadOnlyList<ContentHash> obsolete, ContentHash? copy) =>
            CallAsync(() => inner.MoveRightsAsync(name, obsolete, copy));

        public Task DropAsync(ContentHash id) => CallAsync(() => inner.DropAsync(id));

        public void ReportLateWrites(string name, IReadOnlyList<ListedWrite> writes) => inner.ReportLateWrites(name, writes);

        public void ReportRefusedWrites(string name, ContentHash former, KeyId author, IReadOnlyList<ContentHash> entries) =>
            inner.ReportRefusedWrites(name, former, author, entries);

        public void OnChanged(string name, IReadOnlyList<ContentHash> obsolete) => inner.OnChanged(name, obsolete);

        private async Task CallAsync(Func<Task> call)
        {
            if (IsPending && ++_calls == atCall)
            {
                Stalled.SetResult();
                await Resume.Task;
            }
            await call();
        }
    }
}
