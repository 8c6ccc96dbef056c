using System.Diagnostics;
using System.Runtime.InteropServices.JavaScript;
using System.Runtime.Versioning;
using Hhs.Loop;
using Hhs.Peer;
using Hhs.Replicas;
using Hhs.Tab;

namespace Hhs.Blazor;

/// <summary>Passes the calls of one peer to its <c>Tab</c> in tab.js, and the events back.</summary>
/// <param name="folder">The name of the store.</param>
/// <param name="warn">Receives the store's warnings.</param>
[SupportedOSPlatform("browser")]
internal sealed partial class BrowserTab(string folder, Action<string> warn) : IBrowserTab
{
    private JSObject? _tab;
    private bool _isStopped;
    private long _resumedAt;

    public VerifySignatures Verify => WebCrypto.VerifyAsync;

    public bool WasCleared => _tab is not null && FollowsClearing();

    private JSObject Tab => _tab ?? throw new UnreachableException("the tab has not started");

    public async Task<bool> StartAsync(Action<TabEvent> report)
    {
        await ScriptModules.LoadAsync().ConfigureAwait(false);
        ObjectDisposedException.ThrowIf(_isStopped, typeof(HhsPeer));
        _tab ??= Create(folder);
        string? error = await Start(_tab, name =>
        {
            // A tab of a later release may send a message that this release does not know.
            if (Enum.TryParse<TabEvent>(name, out var known)) report(known);
        }).ConfigureAwait(false);
        ObjectDisposedException.ThrowIf(_isStopped, typeof(HhsPeer));
        return error is null ? IsVisible() : throw BrowserErrors.OfOpening(folder, error);
    }

    public void Broadcast(TabEvent message) => Broadcast(Tab, message.ToString());

    public void RequestLock(LockMode mode) => RequestLock(Tab, mode.ToString());

    public void ReleaseLock() => ReleaseLock(Tab);

    public Task<ITabStore> OpenStoreAsync() => BrowserStore.OpenAsync(folder, warn);

    public Task? YieldIfDue() => Stopwatch.GetElapsedTime(_resumedAt) < Slice ? null : YieldAsync();

    public void ReloadAfterSignOut() => Reload(isCleared: false);

    public void ReloadAfterClearing() => Reload(isCleared: true);

    public void Stop()
    {
        _isStopped = true;
        if (_tab is not null) Stop(_tab);
    }

    private async Task YieldAsync()
    {
        await NextTask().ConfigureAwait(false);
        _resumedAt = Stopwatch.GetTimestamp();
    }

    [JSImport("create", ScriptModules.Tabs)] private static partial JSObject Create(string folder);

    [JSImport("start", ScriptModules.Tabs)]
    private static partial Task<string?> Start(JSObject tab, [JSMarshalAs<JSType.Function<JSType.String>>] Action<string> report);

    [JSImport("isVisible", ScriptModules.Tabs)] private static partial bool IsVisible();

    [JSImport("broadcast", ScriptModules.Tabs)] private static partial void Broadcast(JSObject tab, string message);

    [JSImport("requestLock", ScriptModules.Tabs)] private static partial void RequestLock(JSObject tab, string mode);

    [JSImport("releaseLock", ScriptModules.Tabs)] private static partial void ReleaseLock(JSObject tab);

    [JSImport("nextTask", ScriptModules.Tabs)] private static partial Task NextTask();

    [JSImport("reload", ScriptModules.Tabs)] private static partial void Reload(bool isCleared);

    [JSImport("wasCleared", ScriptModules.Tabs)] private static partial bool FollowsClearing();

    [JSImport("stop", ScriptModules.Tabs)] private static partial void Stop(JSObject tab);

    // Browsers count a task of 50 ms as long. The work item that ends a slice needs some of that time.
    private static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(20);
}
