using System.Diagnostics;
using Hhs.Actors.Mesh;

namespace Hhs.Bench.Peers;

/// <summary>The command <c>hhs relay</c> in a process by itself.</summary>
internal sealed class OwnRelay(Process process, PeerAddress address) : IDisposable
{
    public Process Process => process;

    public PeerAddress Address => address;

    /// <summary>Starts one with its store in a folder, and these settings.</summary>
    public static async Task<OwnRelay> StartAsync(string folder, string settings, params string[] options)
    {
        string file = Path.Combine(folder, "relay.conf");
        await File.WriteAllTextAsync(file, settings);
        var start = OwnProcess.Of("hhs", ["relay", "--data", Path.Combine(folder, "data"), "--config", file, "--listen", "ws://127.0.0.1:0", .. options]);
        var process = Process.Start(start)!;
        string first = await process.StandardOutput.ReadLineAsync() ?? "";
        _ = process.StandardOutput.BaseStream.CopyToAsync(Stream.Null);   // or it stops when the pipe is full
        if (PeerAddress.TryParse(first.Split(' ')[^1], out var address, out string why)) return new(process, address);
        process.Kill();
        throw new InvalidOperationException(why);
    }

    public void Dispose()
    {
        process.Kill();
        process.WaitForExit();
        process.Dispose();
    }
}
