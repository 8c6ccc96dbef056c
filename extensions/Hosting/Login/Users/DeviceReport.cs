using Hhs.Actors.Collections;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>Builds the result of one call of <see cref="HhsUsers.DevicesAsync"/>. It reads the store's summaries, and loads no collection.</summary>
internal sealed class DeviceReport(LoginServer server, ContentHash user)
{
    private readonly LoginRecords _records = new(server.Host.Journal);
    private readonly LocalNames _names = new(server.Host.Journal);
    private readonly Dictionary<string, ContentHash?> _versions = new(StringComparer.Ordinal);

    private ILoginHost Host => server.Host;

    public async Task<IReadOnlyList<DeviceStatus>> BuildAsync()
    {
        var accessible = _records.RightsOf(user).ToLookup(right => right.Device, right => right.Name);
        var devices = new List<DeviceStatus>();
        foreach (var device in _records.DevicesOf(user)) devices.Add(await StatusOfAsync(device, accessible[device.Key]).ConfigureAwait(false));
        return devices.OrderByDescending(device => device.LastSeen).ToArray();
    }

    private async Task<DeviceStatus> StatusOfAsync(LoginDevice device, IEnumerable<string> accessible)
    {
        var (lastSeen, isConnected, versions) = ProgressOf(device, await server.ReadProgressAsync(device).ConfigureAwait(false));
        var held = accessible.Where(name => versions.ContainsKey(DeviceProgress.HashOf(name))).ToHashSet(StringComparer.Ordinal);
        var outdated = held.Where(name => versions[DeviceProgress.HashOf(name)] != VersionOf(name));
        var missing = await MissingAsync(device, held).ConfigureAwait(false);
        string[] behind = [.. outdated.Concat(missing).Order(StringComparer.Ordinal)];
        return new($"{device.Key}", lastSeen > device.Used ? lastSeen : device.Used, isConnected, behind)
        {
            ObsoleteCopies = versions.Count - held.Count,
        };
    }

    private DeviceProgress ProgressOf(LoginDevice device, DeviceProgress?[] sockets)
    {
        if (sockets.OfType<DeviceProgress>().MaxBy(progress => progress.LastSeen) is { } live) return live;
        var stored = _records.ProgressOf(device) ?? new(device.Used, IsConnected: false, new Dictionary<ContentHash, ContentHash>());
        // Another instance renews the record at each regular check, until that instance crashes.
        bool isElsewhere = Host.IsShared && stored.IsConnected && Host.Time.GetUtcNow() - stored.LastSeen < 2 * Host.Options.CheckEvery;
        return stored with { IsConnected = sockets.Length > 0 || isElsewhere };
    }

    // Returns the existing collections that the device should keep and may read, but does not have.
    private async Task<List<string>> MissingAsync(LoginDevice device, HashSet<string> held)
    {
        await using var scope = Host.CreateScope();
        var missing = new List<string>();
        foreach (var family in Host.KeptFamilies)
        {
            var kept = await scope.GetKeptNamesAsync(device.Claims, family).ConfigureAwait(false);
            foreach (string name in kept.Where(name => !held.Contains(name) && _names.TryFind(name, out _)))
            {
                if (await scope.GetAccessAsync(device.Claims, name).ConfigureAwait(false) != Access.None) missing.Add(name);
            }
        }
        return missing;
    }

    private ContentHash? VersionOf(string name)
    {
        if (_versions.TryGetValue(name, out var known)) return known;
        var heads = _names.TryFind(name, out var id) && Host.Journal.TryGetSummary(id, out var summary) ? summary.Frontier : null;
        return _versions[name] = heads is null ? null : DeviceProgress.HashOf(heads);
    }
}
