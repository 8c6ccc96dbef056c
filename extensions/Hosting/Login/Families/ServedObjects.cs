using System.Collections.Concurrent;
using Hhs.Actors;
using Hhs.Actors.Node;
using Hhs.Protocols;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Finds, creates and deletes the replicated objects that a server shares with its logged-in users.</summary>
/// <remarks>
/// A new object is hidden from all peers, and every write needs a permission. <see cref="GenerationSteps"/> decides which object has a name.
/// The app's own code reaches a family's collections through a <see cref="GenerationRouter"/>. All members are thread-safe.
/// </remarks>
internal sealed class ServedObjects(HostedNode host, IEnumerable<ServedName> names) : INamedObjects
{
    private readonly ConcurrentDictionary<string, GenerationRouter> _routers = new(StringComparer.Ordinal);
    private GenerationSteps? _steps;

    /// <summary>Raised with a name that this instance has moved, deleted or begun again. Handlers must not block.</summary>
    public event Action<string>? Changed;

    /// <summary>The app's access callback, or null if the app has not called <c>MapHhs</c>.</summary>
    public AccessCallback? Callback { get; set; }

    public bool HasFamilies => names.Any(served => served.IsFamily);

    // Returns the registration that covers a collection name, or null. Only names in Unicode normal form are accepted.
    // Another form of a name would open the same object, but the app's access callback might not recognize the name.
    public ServedName? Find(string name) =>
        LocalNames.WhyInvalid(name) is null && NameNormalizer.Composed(name) == name ? names.FirstOrDefault(served => served.Covers(name)) : null;

    public bool IsServed(string name) => RegistrationOf(name) is not null;

    /// <summary>Returns the objects of a registered name, after finishing any deletion or forgetting of that name.</summary>
    public Task<ServedCollection> FindAsync(string name) => WithStepsAsync(steps => steps.FindAsync(name));

    /// <inheritdoc cref="GenerationSteps.FindSettled"/>
    public Dictionary<string, ServedCollection> FindSettled(HhsNode node, IEnumerable<string> registered) => StepsOn(node).FindSettled(registered);

    /// <summary>Like <see cref="FindAsync"/>, but creates a missing collection. A deleted name stays deleted.</summary>
    public Task<ServedCollection> CreateForDeviceAsync(string name) => WithStepsAsync(steps => steps.OpenAsync(name, mayReuse: false));

    /// <inheritdoc cref="GenerationSteps.IdOf(string, NameGeneration)"/>
    public ContentHash IdOf(HhsNode node, string name, NameGeneration generation) => StepsOn(node).IdOf(name, generation);

    /// <summary>Deletes a collection, after the end of a recovery. The token cancels only the wait for that end.</summary>
    public async Task DeleteAsync(string name, CancellationToken cancel = default)
    {
        var node = await host.NodeAsync(CancellationToken.None).ConfigureAwait(false);
        await AfterRecoveryAsync(node, () => StepsOn(node).DeleteAsync(name), cancel).ConfigureAwait(false);
    }

    /// <summary>Forgets a collection's history, after the end of a recovery. The token cancels only the wait for that end.</summary>
    public async Task ForgetHistoryAsync(string name, CancellationToken cancel = default)
    {
        var node = await host.NodeAsync(CancellationToken.None).ConfigureAwait(false);
        await AfterRecoveryAsync(node, () => StepsOn(node).ForgetAsync(name), cancel).ConfigureAwait(false);
        if (!_routers.TryGetValue(name, out var router)) return;
        // Update the binding now, so that the next handle shows the new object's id.
        await TryBindAsync(node, name, Task.CompletedTask).ConfigureAwait(false);
        router.UpdateBinding();
    }

    public async Task<NameBinding> OpenAsync(string name, Func<string, Literal.Map> create, bool isPrivate, CancellationToken cancel)
    {
        if (isPrivate || LocalNames.WhyInvalid(name) is not null || RegistrationOf(name) is not { } served)
            return await host.OpenAsync(name, create, isPrivate, cancel).ConfigureAwait(false);
        var node = await host.NodeAsync(cancel).ConfigureAwait(false);
        cancel.ThrowIfCancellationRequested();
        var direct = await OpenForAppAsync(node, name, served).WaitAsync(cancel).ConfigureAwait(false);
        if (!served.IsFamily) return direct;
        var router = _routers.GetOrAdd(name, _ => new(node, direct, () => OpenForAppAsync(node, name, served)));
        router.UpdateBinding();
        return router.Binding;
    }

    public GenerationSteps StepsOn(HhsNode node) => LazyInitializer.EnsureInitialized(ref _steps,
        () => new(new NodeGenerationHost(node, names, name => Changed?.Invoke(name)) { Recovery = () => host.Users.RecoveryOn(node) }));

    /// <inheritdoc cref="NodeLogin.TryOpenInFamilyAsync"/>
    public async Task<bool> TryOpenInFamilyAsync(string name)
    {
        if (Find(name) is not { IsFamily: true } served) return false;
        // The table name "shops/a_seats" means an object in the space "shops/a", so it must not create a space.
        if (served.Kind == ServedSpace.Kind) return true;
        await OpenForAppAsync(await host.NodeAsync(CancellationToken.None).ConfigureAwait(false), name, served).ConfigureAwait(false);
        return true;
    }

    public Task<ObjectHandle> JoinAsync(ObjectInvitation invitation, string? name, string? part, CancellationToken cancel) =>
        host.JoinAsync(invitation, name, part, cancel);

    public Task JoinWithItemsAsync(ObjectInvitation invitation, string name, CancellationToken cancel) => host.JoinWithItemsAsync(invitation, name, cancel);

    private Task AfterRecoveryAsync(HhsNode node, Func<Task> erase, CancellationToken cancel) => node.Scheduler.EnterAsync(async () =>
    {
        var recovery = host.Users.RecoveryOn(node);
        while (!recovery.Policy.MayErase())
        {
            using var end = CancellationTokenSource.CreateLinkedTokenSource([cancel, .. node.Runtime.Client.PresenceStopTokens]);
            await StoreScheduler.ResumeAsync(recovery.WaitForEndAsync(end.Token)).ConfigureAwait(false);
        }
        await erase().ConfigureAwait(false);
        await host.Users.LastErasurePublished.ConfigureAwait(false);
    });

    private Task<NameBinding> OpenForAppAsync(HhsNode node, string name, ServedName served) => node.Scheduler.EnterAsync(async () =>
    {
        var steps = StepsOn(node);
        while (true)
        {
            var found = await steps.OpenAsync(name, mayReuse: true).ConfigureAwait(false);
            // A repeated request expects the list's order or the space's members that the former object had.
            var completed = found.Generation.Number > 0 ? served.CompleteAsync(new(node.Runtime.Client, found.Id!.Value)) : Task.CompletedTask;
            if (await TryBindAsync(node, name, completed).ConfigureAwait(false) is { } binding) return binding;
        }
    });

    // Returns null if another deletion or forgetting has begun meanwhile.
    private static async Task<NameBinding?> TryBindAsync(HhsNode node, string name, Task completed)
    {
        try
        {
            await completed.ConfigureAwait(false);
            return await node.Device.TryOpenAsync(name).ConfigureAwait(false);
        }
        catch (HhsException refused) when (refused.Why == FrozenObjects.Refusal)
        {
            return null;
        }
    }

    private async Task<ServedCollection> WithStepsAsync(Func<GenerationSteps, Task<ServedCollection>> work)
    {
        var node = await host.NodeAsync(CancellationToken.None).ConfigureAwait(false);
        return await node.Scheduler.EnterAsync(() => work(StepsOn(node))).ConfigureAwait(false);
    }

    // A single collection without a check is served only if the app has called MapHhs.
    private ServedName? RegistrationOf(string name) =>
        names.FirstOrDefault(one => one.Covers(name) && (Callback is not null || one.IsFamily || one.IsChecked));
}
