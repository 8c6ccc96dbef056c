namespace Hhs.EntityFrameworkCore;

/// <summary>Compares scopes with the tables, and publishes the differences. There is one for each family, keyed by the family's name.</summary>
internal interface IScopeComparer
{
    /// <summary>Asks for a comparison of some rows soon, and returns at once. Repeated requests are merged, and a failed comparison is logged.</summary>
    void Request(string scope, ChangedRows rows);

    /// <summary>Runs a comparison that begins after this call, also for a scope without a connected device.</summary>
    /// <returns>True if the map then had the rows. False if it was left as it is, for example because the family is paused.</returns>
    Task<bool> CompareAsync(string scope, CancellationToken cancel);

    /// <summary>Runs a pass over all scopes with a connected device, which begins after this call.</summary>
    Task CompareOpenAsync(CancellationToken cancel);
}
