using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Hhs.Node.Tests;

/// <summary>What happens where few files can be open at a time.</summary>
public sealed class OpenFilesTests
{
    [Theory(Timeout = Hang.Test), Trait("Category", "Long")]
    [InlineData(100, "list")]
    [InlineData(200, "demo")]
    [InlineData(200, "serve --listen ws://127.0.0.1:0")]
    [InlineData(200, "tracker --listen ws://127.0.0.1:0")]
    public async Task Commands_refuse_to_start_if_the_limit_of_open_files_is_too_low_and_suggest_ulimit(int files, string command)
    {
        Platform.NeedsLinux("elsewhere the limit of open files is not known");
        using var data = new DataFolder();
        using var hhs = Start(data, files, command);
        string errors = await hhs.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        await hhs.WaitForExitAsync(TestContext.Current.CancellationToken);
        Assert.Equal(ExitCode.Store, hhs.ExitCode);
        Assert.Contains($"only {files} files can be open at a time", errors, StringComparison.Ordinal);
        Assert.Contains("ulimit -n", errors, StringComparison.Ordinal);
    }

    [Fact(Timeout = Hang.Test), Trait("Category", "Long")]
    public async Task A_node_flooded_with_connections_keeps_enough_file_descriptors_to_read_and_write()
    {
        Platform.NeedsLinux("elsewhere the limit of open files is not known");
        using var data = new DataFolder();
        await data.CreateSetAsync("s");
        using var serving = Start(data, 400, "serve --listen tcp://127.0.0.1:0");
        var sockets = new List<Socket>();
        try
        {
            string line;
            do line = await serving.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken) ?? throw new InvalidOperationException("ended");
            while (!line.Contains("@tcp://", StringComparison.Ordinal));
            int port = new Uri(line[(line.IndexOf('@', StringComparison.Ordinal) + 1)..].Split(' ')[0]).Port;
            for (int i = 0; i < 500; i++)
            {
                sockets.Add(new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
                try
                {
                    await sockets[^1].ConnectAsync(new IPEndPoint(IPAddress.Loopback, port), TestContext.Current.CancellationToken);
                }
                catch (SocketException)
                {
                    // One too many: closed while it was being made.
                }
            }
            await Commands.TypeCommandsTests.Do(data, "add", "s", "bread");
            Assert.Equal(1, (await Commands.TypeCommandsTests.Show(data, "s")).GetProperty("elements").GetArrayLength());
            Assert.False(serving.HasExited, serving.HasExited ? await serving.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken) : "");
        }
        finally
        {
            foreach (var socket in sockets) socket.Dispose();
            serving.Kill();
            await serving.WaitForExitAsync(TestContext.Current.CancellationToken);
        }
    }

    private static Process Start(DataFolder data, int files, string command) => Process.Start(
        new ProcessStartInfo("sh", ["-c", $"ulimit -n {files}; exec \"$0\" {command} --data \"$1\"", Path.Combine(AppContext.BaseDirectory, "hhs"), data.Path]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
}
