using System.Diagnostics;
using System.Security.Claims;
using Hhs.Actors;
using Hhs.Actors.Collections;
using Hhs.Actors.Node;
using Hhs.Actors.Settings;
using Hhs.Replicas;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Runs a <see cref="LoginServer"/> on a node, with its <see cref="StoreScheduler"/> and the app's services.</summary>
internal sealed class NodeLoginHost(HhsNode node, IServiceProvider services) : NodeServerObjects(node), ILoginHost
{
    private readonly ServedObjects _served = services.GetRequiredService<ServedObjects>();
    private readonly HhsSettings _settings = services.GetRequiredService<HostedSettings>().Value;
    private readonly long _created = Stopwatch.GetTimestamp();

    public required HhsLoginOptions Options { get; init; }

    public required TimeProvider Time { get; init; }

    public required IReadOnlyList<ServedName> KeptFamilies { get; init; }

    public ILogger Log { get; } = services.GetRequiredService<ILogger<HhsUsers>>();

    public ServerRecovery Recovery => LazyInitializer.EnsureInitialized(ref field, () => new(this));

    public string? Staging => _settings.Staging;

    public IReadOnlyList<string> FormerAddresses => _settings.FormerAddresses;

    public SecretKey TokenKey => field ??= StagingServer.TokenKeyFor(Staging, Identity);

    public bool IsShared => Node.Runtime.IsShared;

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_created);

    public Task RunAsync(Func<Task> work) => Node.Scheduler.RunAsync(work);

    public Task DelayAsync(TimeSpan delay, CancellationToken cancel) => StoreScheduler.ResumeAsync(Task.Delay(delay, cancel));

    public ServedName? RegistrationOf(string name) => _served.Find(name);

    public Task<ServedCollection> FindAsync(string name) => _served.FindAsync(name);

    public Dictionary<string, ServedCollection> FindSettled(IEnumerable<string> names) => Journal.Batches is null ? [] : _served.FindSettled(Node, names);

    public Task<ServedCollection> CreateForDeviceAsync(string name) => _served.CreateForDeviceAsync(name);

    public ContentHash IdOf(string name, NameGeneration generation) => _served.IdOf(Node, name, generation);

    public Task WithStepsAsync(Func<GenerationSteps, Task> work) => Node.Scheduler.EnterAsync(() => work(_served.StepsOn(Node)));

    public IAppScope CreateScope() => new AppScope(new(services, Options.CallbackTimeout), _served.Callback!, Options.NamesMax);

    public Task CallWhileOpenAsync(ServedName family, string name, CancellationToken closed) => StoreScheduler.RunOutsideAsync(() => Task.Run(async () =>
    {
        await using var scope = services.CreateAsyncScope();
        await family.WhileOpen!(scope.ServiceProvider, name[(family.Name.Length + 1)..], closed).ConfigureAwait(false);
    }, CancellationToken.None));

    public Task<bool> FetchFileAsync(KeyId device, ContentHash collection, SavedWrites.FileReference file, CancellationToken cancel) =>
        StoreScheduler.ResumeAsync(Node.Kept.FetchFromAsync(device, collection, file.Id, file.Size, cancel));

    public void NotifyOtherInstances(ContentHash user) => Node.NotifyOtherNodes(new UserChanged(user));

    private sealed class AppScope(CallbackScope scope, AccessCallback access, int namesMax) : IAppScope
    {
        public Task<Access> GetAccessAsync(ClaimsPrincipal user, string name) => StoreScheduler.RunOutsideAsync(() => access.GetAccessAsync(user, name, scope));

        public Task<List<string>> GetKeptNamesAsync(ClaimsPrincipal user, ServedName family) =>
            StoreScheduler.RunOutsideAsync(() => family.Keep!.GetNamesAsync(scope, user, namesMax));

        // A service of the app can block while it is disposed of, which must not occupy a socket's loop.
        public ValueTask DisposeAsync() => new(StoreScheduler.RunOutsideAsync(() => Task.Run(() => scope.DisposeAsync().AsTask())));
    }
}
