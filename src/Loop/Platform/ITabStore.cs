namespace Hhs.Loop;

/// <summary>A store in a browser, during one turn of this tab. Its journal is in memory, and IndexedDB commits each write a little later.</summary>
internal interface ITabStore : IAppStore
{
    /// <summary>Completes with null when all writes up to now are committed. Later writes do not affect the result.</summary>
    /// <returns>Otherwise the failure, which means that the newest of those writes is not stored. After a failure, nothing more is committed.</returns>
    Task<CommitFailure?> WhenCommittedAsync();

    /// <summary>Completes when a commit fails.</summary>
    Task<CommitFailure> Failed { get; }
}

/// <param name="Reason">The message for the app.</param>
/// <param name="IsTakenOver">Whether another tab has opened the store. Otherwise the store is full or blocked.</param>
internal sealed record CommitFailure(string Reason, bool IsTakenOver);
