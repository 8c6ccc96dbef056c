using System.Net;
using System.Net.Sockets;
using Hhs.Node;

namespace Hhs.Cluster.Tests;

/// <summary>Places for nodes that start late or again. Their ports lie below those that the system hands out, so no other test gets one meanwhile.</summary>
internal static class Places
{
    private static int _last = 20_000 + (Environment.ProcessId % 100 * 100);

    public static IReadOnlyList<DemoNodeConfig> Choose(string folder, int count) =>
        [.. Enumerable.Range(1, count).Select(node => new DemoNodeConfig(Path.Combine(folder, $"node-{node}"), FreePort(), FreePort()))];

    private static int FreePort()
    {
        while (true)
        {
            int port = Interlocked.Increment(ref _last);
            using var listener = new TcpListener(IPAddress.Loopback, port);
            try
            {
                listener.Start();
                return port;
            }
            catch (SocketException taken) when (taken.SocketErrorCode == SocketError.AddressAlreadyInUse)
            {
                // Another program has it.
            }
        }
    }
}
