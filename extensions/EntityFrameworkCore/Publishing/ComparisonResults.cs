using System.Collections.Concurrent;
using System.Diagnostics;

namespace Hhs.EntityFrameworkCore;

/// <summary>The state of the tables that a scope's map was last made equal to.</summary>
/// <param name="Version">The scope's version. Each write of a device and each publication of another instance raises it.</param>
/// <param name="Rows">The hash of the scope's rows.</param>
/// <param name="Recovery">The start of the server's latest recovery, in which devices can bring back older items.</param>
internal sealed record Fingerprint(long Version, UInt128 Rows, DateTimeOffset? Recovery);

/// <summary>The results of each scope's last comparison on this instance, which let a pass skip the scope. Any thread may call it.</summary>
/// <remarks>A result expires, which frees its memory, and lets a pass repair a map that other code has changed.</remarks>
internal sealed class ComparisonResults
{
    private readonly ConcurrentDictionary<string, Result> _results = new();
    private readonly ConcurrentDictionary<string, bool> _filling = new();   // The values are unused.

    /// <summary>Returns true if a comparison of the scope has completed lately.</summary>
    public bool Contains(string scope) => _results.ContainsKey(scope);

    /// <summary>Returns true from <see cref="BeginFilling"/> until a comparison completes. The map can have its marker meanwhile, and lack its rows.</summary>
    public bool IsFilling(string scope) => _filling.ContainsKey(scope);

    public void BeginFilling(string scope) => _filling[scope] = true;

    public bool IsCurrent(string scope, Fingerprint tables) => _results.GetValueOrDefault(scope)?.Published == tables;

    /// <summary>Forgets a scope's fingerprint before a comparison. Returns the hashes of the items that the last one could not publish.</summary>
    public IReadOnlySet<Guid> Begin(string scope)
    {
        if (!_results.TryGetValue(scope, out var last)) return new HashSet<Guid>();
        _results[scope] = last with { Published = null };
        return last.Unpublishable;
    }

    /// <summary>Returns a time up to which the scope's map has all changes of the tables, or null if none is known.</summary>
    public DateTime? PublishedUntil(string scope) => _results.GetValueOrDefault(scope)?.PublishedUntil;

    /// <summary>Returns true if the scope had so many rows at its last whole comparison that another one is worth avoiding.</summary>
    public bool IsLarge(string scope) => _results.GetValueOrDefault(scope)?.RowCount > SmallScopeRowsMax;

    /// <summary>Stores the result of a whole comparison.</summary>
    public void Set(string scope, Fingerprint? published, DateTime? publishedUntil, int rowCount, IReadOnlySet<Guid> unpublishable)
    {
        _results[scope] = new(published, publishedUntil, rowCount, unpublishable, Stopwatch.GetTimestamp());
        _filling.TryRemove(scope, out _);
    }

    /// <summary>Stores the result of a comparison of some rows. It says nothing about the others, so the next pass compares the scope.</summary>
    public void AddUnpublishable(string scope, IReadOnlySet<Guid> unpublishable)
    {
        if (unpublishable.Count == 0) return;
        var last = _results.GetValueOrDefault(scope) ?? new(null, null, 0, unpublishable, Stopwatch.GetTimestamp());
        _results[scope] = last with { Unpublishable = last.Unpublishable.Union(unpublishable).ToHashSet() };
    }

    public void RemoveExpired()
    {
        foreach (var expired in _results.Where(pair => Stopwatch.GetElapsedTime(pair.Value.Time) > ExpiresAfter)) _results.TryRemove(expired);
    }

    private sealed record Result(Fingerprint? Published, DateTime? PublishedUntil, int RowCount, IReadOnlySet<Guid> Unpublishable, long Time);

    public const int SmallScopeRowsMax = 1000;

    private static readonly TimeSpan ExpiresAfter = TimeSpan.FromHours(1);
}
