using System.Net;
using System.Net.Sockets;

namespace Hhs.Node;

/// <summary>
/// The folder and ports of a node in the cluster demo. They stay the same across restarts, so that peers and other nodes find the node again.
/// </summary>
/// <param name="Folder">The node's data folder.</param>
/// <param name="ClusterPort">The port for the other cluster nodes.</param>
/// <param name="PeerPort">The port for peers.</param>
internal sealed record DemoNodeConfig(string Folder, int ClusterPort, int PeerPort)
{
    /// <summary>Chooses a folder and two currently free ports on 127.0.0.1 for each node.</summary>
    public static IReadOnlyList<DemoNodeConfig> Choose(string folder, int count)
    {
        // Keep all listeners open until every port is chosen. If one were closed earlier, the system could assign its port again.
        TcpListener[] listeners = [.. Enumerable.Range(0, 2 * count).Select(_ => new TcpListener(IPAddress.Loopback, 0))];
        foreach (var listener in listeners) listener.Start();
        int[] ports = [.. listeners.Select(listener => ((IPEndPoint)listener.LocalEndpoint).Port)];
        foreach (var listener in listeners) listener.Dispose();
        return [.. Enumerable.Range(0, count).Select(i => new DemoNodeConfig(Path.Combine(folder, $"node-{i + 1}"), ports[2 * i], ports[(2 * i) + 1]))];
    }

    /// <summary>The node's cluster address, as <c>hhs cluster status</c> shows it.</summary>
    public string Node => $"127.0.0.1:{ClusterPort}";

    /// <summary>The path of the node's configuration file.</summary>
    public string ConfigFile => Path.Combine(Folder, "hhs.conf");

    /// <summary>Writes the node's configuration file as in docs/operations/clusters.md, but with shorter timeouts. Returns the file's path.</summary>
    /// <param name="all">All nodes of the cluster, which become the seed nodes.</param>
    /// <param name="connectionString">The connection string of the shared database.</param>
    /// <param name="userConfigFile">The path of the user's configuration file, whose settings the demo's settings override, or null.</param>
    public string WriteConfig(IReadOnlyList<DemoNodeConfig> all, string connectionString, string? userConfigFile)
    {
        Directory.CreateDirectory(Folder);
        File.WriteAllText(ConfigFile, $$"""
            {{(userConfigFile is null ? "" : InputText.ReadFile(userConfigFile))}}
            hhs {
              data-directory = "{{Folder}}"
              identity-file = "{{Path.Combine(Path.GetDirectoryName(Folder)!, "identity.json")}}"
              listen = ["ws://127.0.0.1:{{PeerPort}}"]
              journal.provider = postgresql
              journal.postgresql.connection-string = "{{connectionString}}"
              cluster {
                listen = "{{Node}}"
                seeds = [{{string.Join(", ", all.Select(node => $"\"{node.Node}\""))}}]
              }
            }
            {{Timeouts}}
            """);
        return ConfigFile;
    }

    /// <summary>A sentence for the demo's output that explains how the demo's timeouts differ from the defaults.</summary>
    public const string TimeoutsDescription =
        "a silent node counts as dead after about 6 s (as shipped: about 13 s), and objects are rebalanced every second (as shipped: every 10 s)";

    private const string Timeouts =
        """
        akka.cluster {
          failure-detector {
            heartbeat-interval = 500ms
            acceptable-heartbeat-pause = 3s
          }
          split-brain-resolver.stable-after = 2s
          down-removal-margin = 1s
          seed-node-timeout = 3s
          sharding.rebalance-interval = 1s
        }
        """;
}
