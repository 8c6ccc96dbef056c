using System.Diagnostics;
using System.Runtime.InteropServices;
using Hhs.Node;

/// <summary>Starts a temporary database and three processes of this app. In production, your service manager does that.</summary>
internal static class Launcher
{
    public static async Task<int> RunAsync(IConfiguration config)
    {
        if (PostgresServer.Missing is { } missing)
        {
            Console.Error.WriteLine($"The sample cannot start: {missing}");
            return 1;
        }
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var database = PostgresServer.Start();
        var folder = Directory.CreateTempSubdirectory("restaurant-");
        int firstPort = config.GetValue("FirstPort", 5081);
        Process[] nodes = [.. Enumerable.Range(0, Nodes).Select(node => Start(node, firstPort, database.ConnectionString, folder.FullName))];
        Console.WriteLine("Node 1 is the oldest. Ctrl-C ends all nodes, and deletes their data.");

        await Task.WhenAny(stopped.Task, Task.WhenAll(nodes.Select(node => node.WaitForExitAsync())));
        foreach (var node in nodes) node.Kill();
        await Task.WhenAll(nodes.Select(node => node.WaitForExitAsync()));
        folder.Delete(recursive: true);
        return stopped.Task.IsCompleted ? 0 : 1;

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stopped.TrySetResult();
        }
    }

    private static Process Start(int node, int firstPort, string database, string folder)
    {
        string url = $"http://127.0.0.1:{firstPort + node}";
        int[] clusterPorts = [.. Enumerable.Range(firstPort + Nodes, Nodes)];
        var process = Process.Start(Environment.ProcessPath!,
        [
            $"--Urls={url}",
            $"--ClusterPort={clusterPorts[node]}",
            $"--Seeds={string.Join(',', clusterPorts.Select(port => $"akka.tcp://restaurant@127.0.0.1:{port}"))}",
            $"--Hhs:journal:postgresql:connection-string={database}",
            $"--Hhs:identity-file={Path.Combine(folder, "identity.json")}",
            $"--Hhs:data-directory={Path.Combine(folder, $"node-{node + 1}")}",
        ]);
        Console.WriteLine($"Node {node + 1}: {url} is process {process.Id}");
        return process;
    }

    private const int Nodes = 3;
}
