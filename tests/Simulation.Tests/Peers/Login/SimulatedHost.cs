using System.Security.Claims;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Journal;
using Hhs.Actors.Node;
using Hhs.Hosting;
using Hhs.Loop;
using Hhs.Model.Hashing;
using Hhs.Model.Identity;
using Hhs.Replicas;
using Microsoft.Extensions.Logging;

namespace Hhs.Simulation.Tests.Peers.Login;

/// <summary>Runs the real <see cref="LoginServer"/> on the simulated server, from one start to the next crash.</summary>
/// <remarks>Each start of work and each callback takes some virtual time, so that the work of sockets interleaves. After a crash, no wait ends.</remarks>
internal sealed class SimulatedHost(ServerWorld world, LoopPeer peer) : ILoginHost, IAppScope, ILogger
{
    private readonly int _thread = Environment.CurrentManagedThreadId;

    // The real gate calls AppRules directly, so the rule needs neither a reader nor a callback.
    private readonly ServedName _main = new(ServerWorld.CollectionName, world.Kind, IsFamily: false)
    {
        Rule = world.IsChecked ? new(ServerWorld.CollectionName, reader: null!, check: null) : null,
    };

    public GenerationHost Generations => field ??= new(world, peer, this);

    public GenerationSteps Steps => field ??= new(Generations);

    public bool IsAlive => world.Server.IsUp && world.Server.Peer == peer;

    public IJournal Journal => peer.Journal;

    public SecretKey Identity => peer.Identity;

    public HhsLoginOptions Options => world.Options;

    public ILogger Log => this;

    public ServerRecovery Recovery => field ??= new(this);

    public string? Staging => null;

    // A copy of the first backup knows no address yet, and would refuse the tester.
    public IReadOnlyList<string> FormerAddresses => world.IsCopy ? ["server/"] : [];

    public SecretKey TokenKey => Identity;

    public bool IsShared => false;

    public TimeProvider Time => peer.Time;

    public TimeSpan Elapsed => world.Clock.Now;

    public IReadOnlyList<ServedName> KeptFamilies { get; } = world.HasSeveralDevices ? [new(KeptNotes.Family, "log", IsFamily: true)] : [];

    public Task<ObjectHandle> OpenAsync(ContentHash id) => Task.FromResult(new ObjectHandle(new NodeLikeObjects(peer, this), id));

    public async Task RunAsync(Func<Task> work)
    {
        await PauseAsync(2).ConfigureAwait(false);
        await work().ConfigureAwait(false);
    }

    public Task DelayAsync(TimeSpan delay, CancellationToken cancel = default)
    {
        if (_thread != Environment.CurrentManagedThreadId) world.Fail("exception", $"the server has left the simulator's thread: {Environment.StackTrace}");
        var done = new TaskCompletionSource();
        world.Clock.After(delay, () => { if (IsAlive) done.SetResult(); });
        return done.Task.WaitAsync(cancel);
    }

    public ServedName? RegistrationOf(string name) => KeptFamilies.Append(_main).FirstOrDefault(served => served.Covers(name));

    public Task<ServedCollection> FindAsync(string name) => OffLoopAsync(_main.Covers(name) ? world.Server.WhenServedAsync() : Steps.FindAsync(name));

    public Task<ServedCollection> CreateForDeviceAsync(string name) => OffLoopAsync(Steps.OpenAsync(name, mayReuse: false));

    public ContentHash IdOf(string name, NameGeneration generation) => Steps.IdOf(name, generation);

    public Task WithStepsAsync(Func<GenerationSteps, Task> work) => OffLoopAsync(world.Server.ChangeInTurnAsync(work));

    public IAppScope CreateScope() => this;

    public Task<bool> FetchFileAsync(KeyId device, ContentHash collection, SavedWrites.FileReference file, CancellationToken cancel) =>
        // A cancelled transfer would end on the thread pool, so only the wait is cancelled.
        OffLoopAsync(peer.Attachments.FetchFromAsync(device, collection, file.Id, file.Size, CancellationToken.None).WaitAsync(cancel));

    public void NotifyOtherInstances(ContentHash user)
    {
        // There is one instance.
    }

    Task<Access> IAppScope.GetAccessAsync(ClaimsPrincipal user, string name) => AnswerLaterAsync(world.App.LoginOf(user).AccessTo(name));

    Task<List<string>> IAppScope.GetKeptNamesAsync(ClaimsPrincipal user, ServedName family) => AnswerLaterAsync(world.App.LoginOf(user).User.Kept.ToList());

    ValueTask IAsyncDisposable.DisposeAsync() => ValueTask.CompletedTask;

    IDisposable? ILogger.BeginScope<TState>(TState state) => null;

    bool ILogger.IsEnabled(LogLevel logLevel) => IsAlive;

    // The simulated callbacks never throw, so each logged exception is a fault of the server.
    void ILogger.Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        world.Server.Trace($"logs: {formatter(state, exception)}");
        if (IsAlive) world.Recovery.OnLogged();
        if (eventId.Id == WaitingErasures.LogEventId) world.App.ConfirmErasures();
        if (exception is not null) world.Fail("exception", $"server: {exception}");
    }

    private Task PauseAsync(double msMax) => DelayAsync(world.Clock.Between(0, msMax));

    // The answer can be outdated when it arrives.
    private async Task<T> AnswerLaterAsync<T>(T answer)
    {
        await PauseAsync(10).ConfigureAwait(false);
        return answer;
    }

    private async Task<T> OffLoopAsync<T>(Task<T> task)
    {
        var result = await task.ConfigureAwait(false);
        await PauseAsync(2).ConfigureAwait(false);
        return result;
    }
}
