using System.Text;
using Hhs.Replicas;
using Microsoft.Extensions.Logging;

namespace Hhs.Hosting;

/// <summary>Stores the addresses at which devices have synced with this store. A mark with any other address comes from a copy of the server.</summary>
/// <remarks>Any thread that may use the store may call this class. Source: docs/protocol/recovery.md#copies-of-a-server.</remarks>
internal sealed partial class ServedAddresses(ILoginHost host)
{
    private readonly SettingsBuffer _settings = new(host.Journal);
    private readonly DateTimeOffset _instanceStarted = host.Time.GetUtcNow();
    private long _nextWarningTicks = long.MinValue;
    private volatile int _storedPort;

    /// <summary>Returns true if a device's last visit was at this server, and not at a copy.</summary>
    public bool IsOwn(DeviceVisit last, DeviceVisit present, RequestTarget target)
    {
        // A mark that a device got before protocol version 6 has the address of its HTTP request.
        if (last.Address == present.Address || last.Address == target.Address) return true;
        if (host.FormerAddresses.Contains(last.Address) || _settings.Get(ServerKeys.Address + last.Address) is not null) return true;
        // A test server gets a new port at each start, so its backup lacks the port of the lost marks.
        return last.IsLoopback && present.IsLoopback && last.Time <= ListeningSince(target.LocalPort);
    }

    /// <summary>Stores an address. Each kind of user has its own limit, so that a modified client cannot push out all addresses.</summary>
    public void Add(DeviceVisit visit, ContentHash user)
    {
        string key = ServerKeys.Address + visit.Address;
        if (_settings.Get(key) is not null) return;
        string group = $"{user.ToBytes()[0]}";   // The whole hash would outlive a deleted user.
        var stored = _settings.Settings(ServerKeys.Address).Select(found => (found.Key, Added: Parse(found.Value)));
        var oldest = stored.Where(found => found.Added.By == group).OrderByDescending(found => found.Added.Time).Skip(PerGroupMax - 1);
        _settings.Write([.. oldest.Select(found => (found.Key, (byte[]?)null)), (key, ToBytes(group, visit.Time))]);
    }

    /// <summary>Stores the port on which devices of this machine reach the server, if it has changed.</summary>
    public void SetLoopbackPort(int port)
    {
        if (_storedPort == port) return;
        _settings.Put(ServerKeys.LoopbackPort, ToBytes($"{port}", ListeningSince(port)));
        _storedPort = port;
    }

    /// <summary>Logs that a device is refused, at most once in ten minutes, because it dials again and again.</summary>
    public void Warn(string? userId, DeviceVisit last, DeviceVisit present)
    {
        if (host.Elapsed.Ticks < Volatile.Read(ref _nextWarningTicks)) return;
        Volatile.Write(ref _nextWarningTicks, (host.Elapsed + WarningInterval).Ticks);
        LogRefused(host.Log, userId, present.Address, last.Address);
    }

    private DateTimeOffset ListeningSince(int port) =>
        _settings.Get(ServerKeys.LoopbackPort) is { } stored && Parse(stored) is var (storedPort, since) && storedPort == $"{port}" ? since : _instanceStarted;

    private static byte[] ToBytes(string by, DateTimeOffset time) => Encoding.UTF8.GetBytes($"{by} {time.UtcTicks}");

    private static (string By, DateTimeOffset Time) Parse(ReadOnlyMemory<byte> bytes)
    {
        string[] parts = Encoding.UTF8.GetString(bytes.Span).Split(' ');
        return (parts[0], RecoveryState.ParseTime(parts[1]));
    }

    [LoggerMessage(51, LogLevel.Warning, "A device of the user '{UserId}' is refused at {Address}, because it has synced with a copy of this server "
        + "at {OtherAddress}. If that was this server's own address before a restore, add it to hhs.former-addresses, and restart")]
    private static partial void LogRefused(ILogger log, string? userId, string address, string otherAddress);

    public const int PerGroupMax = 16;

    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(10);
}
