using System.ComponentModel;
using System.Diagnostics;

namespace Hhs.Network.Tests;

/// <summary>A host of its own on this machine: a network namespace, with its own interfaces and addresses.</summary>
internal sealed class NetworkHost : IDisposable
{
    private static int _number;

    public NetworkHost()
    {
        Name = $"hhs-{Environment.ProcessId}-{Interlocked.Increment(ref _number)}";
        Ip("netns", "add", Name);
        Inside("link", "set", "lo", "up");
    }

    public string Name { get; }

    /// <summary>The executable that people run here.</summary>
    public static string Hhs { get; } = Path.Combine(AppContext.BaseDirectory, "hhs");

    /// <summary>Whether commands here may speak to the local network, which is the test's own.</summary>
    public bool HasLan { get; set; }

    /// <summary>A file that commands here see as the system's list of host names; null for the system's own.</summary>
    public string? HostsFile { get; set; }

    /// <summary>Runs <c>ip</c> inside.</summary>
    public void Inside(params string[] arguments) => Ip(["-n", Name, .. arguments]);

    /// <summary>Gives it one more card, in a network in which nobody else is.</summary>
    public void PlugNowhere(string address)
    {
        Inside("link", "add", "empty", "type", "veth", "peer", "name", "end");
        Inside("addr", "add", $"{address}/24", "broadcast", "+", "dev", "empty");
        foreach (string card in (string[])["empty", "end"]) Inside("link", "set", card, "up");
    }

    /// <summary>Runs <c>ip</c>.</summary>
    public static void Ip(params string[] arguments)
    {
        if (Run("ip", arguments) is { } complaint) throw new InvalidOperationException($"ip {string.Join(' ', arguments)}: {complaint}");
    }

    /// <summary>Why hosts cannot be made here; null when they can.</summary>
    public static string? WhyNot { get; } = Try();

    public void Dispose() => Ip("netns", "del", Name);

    private static string? Try()
    {
        if (!OperatingSystem.IsLinux()) return "network namespaces are Linux's";
        try
        {
            if (Run("ip", ["-V"]) is { } noIp) return noIp;
            using var host = new NetworkHost();
            using var device = new TunDevice();
            Ip("link", "set", device.Name, "netns", host.Name);
            return null;
        }
        catch (Exception failure) when (failure is InvalidOperationException or Win32Exception or DllNotFoundException)
        {
            return $"this user may not make network namespaces and TUN devices: {failure.Message}";
        }
    }

    private static string? Run(string program, string[] arguments)
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, arguments) { RedirectStandardError = true, RedirectStandardOutput = true })!;
            process.StandardOutput.ReadToEnd();
            string complaint = process.StandardError.ReadToEnd().Trim();
            process.WaitForExit();
            return process.ExitCode == 0 ? null : complaint;
        }
        catch (Win32Exception)
        {
            return $"'{program}' is not installed (Debian: iproute2)";
        }
    }
}
