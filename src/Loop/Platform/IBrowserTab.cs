using Hhs.Replicas;

namespace Hhs.Loop;

/// <summary>The browser's functions that a peer needs to share one store with other tabs. Hhs.Blazor implements them, and decides nothing.</summary>
internal interface IBrowserTab
{
    /// <summary>Verifies signatures with the browser's own code.</summary>
    VerifySignatures Verify { get; }

    /// <summary>Whether this page follows <see cref="ReloadAfterClearing"/>. It is known after the start.</summary>
    bool WasCleared { get; }

    /// <summary>Begins to report events, never from within a call of this interface. After a failure, it may be called again.</summary>
    /// <returns>Whether the tab is visible.</returns>
    Task<bool> StartAsync(Action<TabEvent> report);

    /// <summary>Reports one of the events that begin with <c>Other</c> in all other tabs of the store.</summary>
    void Broadcast(TabEvent message);

    /// <summary>Requests the store's lock. The answer is <see cref="TabEvent.LockGranted"/> or <see cref="TabEvent.LockUnavailable"/>.</summary>
    void RequestLock(LockMode mode);

    /// <summary>Releases the lock, or cancels the request. No later event concerns that request.</summary>
    void ReleaseLock();

    /// <summary>Loads the store. From then on, the commits of its former holders fail. After a failure, nothing stays open.</summary>
    /// <exception cref="StoreTakenOverException">Another tab has opened the store meanwhile.</exception>
    Task<ITabStore> OpenStoreAsync();

    /// <summary>Lets the browser paint and handle input. Returns null if it has done so recently.</summary>
    Task? YieldIfDue();

    /// <summary>Reloads the page after a sign-out in another tab. The new page opens no store until the user returns to it.</summary>
    void ReloadAfterSignOut();

    /// <summary>Reloads the page after the browser has deleted its store. The new page goes on as soon as it is visible.</summary>
    void ReloadAfterClearing();

    /// <summary>Stops reporting events, so that another peer can start.</summary>
    void Stop();
}

/// <summary>The ways to request a Web Lock.</summary>
internal enum LockMode
{
    Wait,
    IfAvailable,
    Steal,
}
