using Hhs.Actors.Transport;

namespace Hhs.Actors;

/// <summary>The process's limit of open file descriptors, which counts both files and sockets.</summary>
/// <remarks>
/// Without a free descriptor, .NET cannot start a thread and terminates the process.
/// So connections must leave some descriptors for the store, for commands and for the runtime.
/// </remarks>
internal static class FileDescriptorLimit
{
    /// <summary>Advice for the user when the limit is too low.</summary>
    private const string Advice = "raise that with 'ulimit -n 4096', or LimitNOFILE= of a service";

    /// <summary>The <c>hhs</c> tool refuses to run if fewer files than this may be open. It would otherwise fail partway through a command.</summary>
    public const int MinForCommands = 128;

    /// <summary>The lowest limit of open files at which a node may listen for connections.</summary>
    public const int MinForNodes = 256;

    /// <summary>The process's soft limit of open files, or null if it is unlimited or unknown.</summary>
    public static int? Max
    {
        get
        {
            // Use only a few basic APIs here. The hhs tool reads this property at every start, and each further API would add loading time.
            string limits = File.Exists(LimitsPath) ? File.ReadAllText(LimitsPath) : "";
            int at = limits.IndexOf(LimitName, StringComparison.Ordinal);
            if (at < 0) return null;
            var soft = limits.AsSpan(at + LimitName.Length).TrimStart(' ');
            return int.TryParse(soft[..Math.Max(0, soft.IndexOf(' '))], out int max) ? max : null;
        }
    }

    /// <summary>Throws if the limit is below the given count, so that the process fails early instead of partway through.</summary>
    /// <exception cref="IOException">The limit of open files is too low.</exception>
    public static void Require(int count)
    {
        if (Max < count) throw new IOException(TooLowMessage(count));
    }

    /// <summary>Returns the error message for a limit that is below the required count.</summary>
    public static string TooLowMessage(int count) => $"only {Max} files can be open at a time, and at least {count} are needed: {Advice}";

    /// <summary>Returns the connection limits, lowered if necessary to leave enough file descriptors for the rest of the process.</summary>
    /// <param name="limits">The configured limits.</param>
    /// <param name="warn">Called with a warning if the limits were lowered.</param>
    public static ConnectionLimits CapConnections(ConnectionLimits limits, Action<string> warn)
    {
        // Use only half of the free descriptors for established connections, because just as many connections can be waiting for their WebSocket upgrade.
        int connectionsMax = Math.Max(ConnectionsMin, ((Max ?? int.MaxValue) - Reserve) / 2);
        if (limits.InboundMax <= connectionsMax) return limits;
        warn($"No more than {connectionsMax} connections are accepted at a time, instead of {limits.InboundMax}: only {Max} files can be open; {Advice}");
        return limits with { InboundMax = connectionsMax };
    }

    private const string LimitsPath = "/proc/self/limits";
    private const string LimitName = "Max open files";
    // The number of file descriptors that are kept free of inbound connections. A node without connections uses up to 250.
    private const int Reserve = 300;
    private const int ConnectionsMin = 8;
}
