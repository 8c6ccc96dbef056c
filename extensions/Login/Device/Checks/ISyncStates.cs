namespace Hhs.Login;

/// <summary>The part of the <see cref="SyncStateTracker"/> that the order of writes depends on.</summary>
internal interface ISyncStates
{
    /// <inheritdoc cref="SyncStateTracker.HasServerAnnounced"/>
    bool HasServerAnnounced(ServerCollection collection);

    /// <inheritdoc cref="SyncStateTracker.EnsureState"/>
    void EnsureState(ServerCollection collection);
}
