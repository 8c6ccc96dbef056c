using System.Collections.Concurrent;
using System.Diagnostics;

namespace Hhs.Hosting;

/// <summary>Finds the latest login of the device that writes to a collection with a key. Any thread may call this class.</summary>
/// <remarks>
/// The logins are cached, because each write needs one. Any change of a user's records at this instance ends the cache at once.
/// In a cluster, a time limit covers the changes at other instances.
/// </remarks>
internal sealed class AuthorLogins(string name, ContentHash id, HhsUsers users, HostedNode host)
{
    private readonly ConcurrentDictionary<KeyId, Cached> _byKey = new();

    /// <summary>Returns the login that was last found for a key, even if it is outdated, or null.</summary>
    public LoginDevice? LastOf(KeyId key) => _byKey.TryGetValue(key, out var cached) ? cached.Login : null;

    public async ValueTask<LoginDevice> FindAsync(KeyId key)
    {
        long changeCount = users.ChangeCount;
        if (_byKey.TryGetValue(key, out var cached) && cached.ChangeCount == changeCount && !cached.IsExpired) return cached.Login;
        var node = await host.NodeAsync(CancellationToken.None).ConfigureAwait(false);
        var login = await node.Scheduler.EnterAsync(() => users.PendingRightsOn(node).FindWriterAsync(name, id, key)).ConfigureAwait(false);
        _byKey[key] = new(login, changeCount, Stopwatch.GetTimestamp(), node.Runtime.IsShared);
        return login;
    }

    private sealed record Cached(LoginDevice Login, long ChangeCount, long ReadAt, bool IsInCluster)
    {
        public bool IsExpired => IsInCluster && Stopwatch.GetElapsedTime(ReadAt) >= LifetimeInCluster;
    }

    private static readonly TimeSpan LifetimeInCluster = TimeSpan.FromMilliseconds(250);
}
