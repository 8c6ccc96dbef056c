using System.Net;
using System.Net.Sockets;
using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>Per-address connection limit, which prevents one remote address from using all of a listener's capacity.</summary>
/// <remarks>
/// An IPv6 address is counted by its first 64 bits, because one host controls a whole /64 network.
/// Loopback addresses are counted only if the limits enable that. This class is thread-safe.
/// </remarks>
internal sealed class AddressQuota(ConnectionLimits limits)
{
    private readonly Dictionary<UInt128, int> _open = [];
    private readonly Lock _lock = new();

    /// <summary>
    /// Counts a new connection. Returns false if its address has reached the limit. After a true result, call <see cref="Leave"/> exactly once.
    /// </summary>
    public bool TryEnter(IPAddress remote)
    {
        if (!IsCounted(remote)) return true;
        var key = KeyOf(remote);
        lock (_lock)
        {
            int open = _open.GetValueOrDefault(key);
            if (open >= limits.InboundPerAddressMax) return false;
            _open[key] = open + 1;
            return true;
        }
    }

    /// <summary>Records that a connection from the address has ended.</summary>
    public void Leave(IPAddress remote)
    {
        if (!IsCounted(remote)) return;
        var key = KeyOf(remote);
        lock (_lock)
        {
            if (_open[key] == 1) _open.Remove(key);
            else _open[key]--;
        }
    }

    private bool IsCounted(IPAddress remote)
    {
        if (limits.InboundPerAddressMax <= 0) return false;
        return limits.InboundPerAddressCountsLoopback || !IPAddress.IsLoopback(Normalize(remote));
    }

    private static IPAddress Normalize(IPAddress remote) => remote.IsIPv4MappedToIPv6 ? remote.MapToIPv4() : remote;

    // Returns the number under which an address is counted: the whole IPv4 address, or the first 64 bits of an IPv6 address.
    // The two kinds cannot collide, because an IPv4 number starts with 64 zero bits, and no assigned IPv6 network does.
    private static UInt128 KeyOf(IPAddress remote)
    {
        Span<byte> bytes = stackalloc byte[16];
        var normalized = Normalize(remote);
        normalized.TryWriteBytes(bytes, out int written);
        if (normalized.AddressFamily == AddressFamily.InterNetworkV6) return new(System.Buffers.Binary.BinaryPrimitives.ReadUInt64BigEndian(bytes), 0);
        return written == 4 ? new(0, System.Buffers.Binary.BinaryPrimitives.ReadUInt32BigEndian(bytes)) : UInt128.MaxValue;
    }
}
