using System.Security.Claims;
using System.Text;
using Hhs.Actors.Journal;
using Hhs.Replicas;

namespace Hhs.Hosting;

/// <summary>A device that may have newer data than the restored store.</summary>
/// <param name="Id">The start of the device's key id, as marks have it.</param>
internal sealed record AwaitedDevice(string Id)
{
    /// <summary>The device's user and key, or null if only a mark has named the device.</summary>
    public (ContentHash User, KeyId Key)? Login { get; init; }

    public bool HasSynced { get; init; }

    /// <summary>True if a mark says that the device has signed out.</summary>
    public bool HasLeft { get; init; }

    public static AwaitedDevice Of(ContentHash user, KeyId key) => new(IdOf(key)) { Login = (user, key) };

    public static string IdOf(KeyId key) => $"{key}"[..10];
}

/// <summary>Stores the devices for which the latest recovery waits, one setting each. Any thread that may use the store may call this class.</summary>
internal sealed class AwaitedDevices(IJournal journal)
{
    private readonly Lock _lock = new();
    private readonly SettingsBuffer _settings = new(journal);
    private readonly LoginRecords _records = new(journal);

    public List<AwaitedDevice> ReadAll() =>
        [.. journal.Settings(ServerKeys.AwaitedDevice).Select(found => Parse(found.Key[ServerKeys.AwaitedDevice.Length..], found.Value.Span))];

    public AwaitedDevice? Find(string id) => _settings.Get(ServerKeys.AwaitedDevice + id) is { } stored ? Parse(id, stored.Span) : null;

    /// <summary>Replaces all devices with those that were recently active, and returns their number.</summary>
    /// <remarks>The backup can be of any age, so "recently" counts from the last connection that it has recorded.</remarks>
    public int Reset(DateTimeOffset instanceStarted)
    {
        var all = _records.AllDevices().ToList();
        var last = all.Select(device => device.Used).Where(used => used < instanceStarted).DefaultIfEmpty(instanceStarted).Max();
        var recent = all.Where(device => last - device.Used < RecentPeriod).Select(device => AwaitedDevice.Of(device.User, device.Key)).ToList();
        lock (_lock) _settings.Write([.. DeletionsOf(ServerKeys.AwaitedDevice), .. DeletionsOf(ServerKeys.EmptyDevice), .. recent.Select(ToSetting)]);
        return recent.Count;

        IEnumerable<(string, byte[]?)> DeletionsOf(string prefix) => journal.Settings(prefix).Select(old => (old.Key, (byte[]?)null));
    }

    /// <summary>Adds devices, and adds the new facts to those that are stored.</summary>
    public void Merge(IEnumerable<AwaitedDevice> devices)
    {
        lock (_lock)
        {
            var changed = new OrderedDictionary<string, AwaitedDevice>(StringComparer.Ordinal);
            foreach (var device in devices)
            {
                var old = changed.GetValueOrDefault(device.Id) ?? Find(device.Id);
                var merged = old is null ? device : Combine(old, device);
                if (merged != old) changed[device.Id] = merged;
            }
            _settings.Write(changed.Values.Select(ToSetting));
        }
    }

    /// <summary>Notes devices that have connected without a copy. The recovery does not wait for them, even if a mark names them later.</summary>
    /// <remarks>They are kept apart, because they must not end the recovery of a store that knows no device.</remarks>
    public void AddEmpty(IEnumerable<AwaitedDevice> devices)
    {
        lock (_lock) _settings.Write(devices.Select(device => (ServerKeys.EmptyDevice + device.Id, (byte[]?)"1"u8.ToArray())));
    }

    /// <summary>Returns true if a device has not synced, and still can: it has not signed out, and its login is not revoked.</summary>
    public bool IsMissing(AwaitedDevice device)
    {
        if (device.HasSynced || device.HasLeft || _settings.Get(ServerKeys.EmptyDevice + device.Id) is not null) return false;
        if (device.Login is not var (user, key)) return true;
        return _records.FindDevice(user, key) is { } stored && !RightsRules.IsLoginRevoked(stored.Issued, _records.RevokedAt(user));
    }

    public MissingDevice Describe(AwaitedDevice device, Func<ClaimsPrincipal, string?> userIdOf) =>
        device.Login is var (user, key) && _records.FindDevice(user, key) is { } stored
            ? new($"{key}", userIdOf(stored.Claims), stored.Used)
            : new(device.Id, null, null);

    private static AwaitedDevice Combine(AwaitedDevice old, AwaitedDevice device) =>
        old with { Login = old.Login ?? device.Login, HasSynced = old.HasSynced || device.HasSynced, HasLeft = old.HasLeft || device.HasLeft };

    private static (string Name, byte[]? Value) ToSetting(AwaitedDevice device) => (ServerKeys.AwaitedDevice + device.Id,
        Encoding.UTF8.GetBytes($"{(device.HasSynced ? 1 : 0)} {(device.HasLeft ? 1 : 0)} {device.Login?.User} {device.Login?.Key}"));

    private static AwaitedDevice Parse(string id, ReadOnlySpan<byte> bytes)
    {
        string[] parts = Encoding.UTF8.GetString(bytes).Split(' ');
        return new(id)
        {
            HasSynced = parts[0] == "1",
            HasLeft = parts[1] == "1",
            Login = parts[2].Length == 0 ? null : (ContentHash.Parse(parts[2]), KeyId.Parse(parts[3])),
        };
    }

    /// <summary>The time for which a device counts as recently active. It covers a weekend between the backup and the device's last use.</summary>
    public static readonly TimeSpan RecentPeriod = TimeSpan.FromDays(7);
}
